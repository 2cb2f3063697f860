/** An order of an operator to restore its own backup, its definition, and where the API has such orders. */
export const ORDERS = '/apis/example.com/v1/namespaces/shop/ledgerrestores';
export const ORDER = { apiVersion: 'example.com/v1', kind: 'LedgerRestore', metadata: { name: 'march' } };
export const ORDER_KIND = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'ledgerrestores.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { kind: 'LedgerRestore', plural: 'ledgerrestores' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
  },
};
