import {
  RunbookList,
  RunbookNew,
  RunbookSchema,
  RunbookShow,
  RunbookValidate,
  ActionList,
  ActionShow,
} from './catalogue.ts';
import { Audit } from './audit.ts';
import { RunsExport, RunsImport } from './carry.ts';
import { Completion } from './completion.ts';
import { Duplicates } from './duplicates.ts';
import { IfSafe } from './if-safe.ts';
import { Plan } from './plan.ts';
import { Report } from './report.ts';
import { Resume } from './resume.ts';
import { Run } from './run.ts';
import { Runs } from './runs.ts';
import { Drill, SandboxBreak, SandboxStart, SandboxStatus, SandboxStop } from './sandbox.ts';
import { Status } from './status.ts';
import { Capture, Volumes } from './volumes.ts';
import { TargetAdd, TargetCheck, TargetList, TargetPin, TargetRbac } from './target.ts';
import { Undo } from './undo.ts';
import { Verify } from './verify.ts';
import { Abort, Answer, Note, Pause, SetResult } from './words.ts';

/** Every command by its name: what the bundle hands to oclif. */
export const COMMANDS = {
  plan: Plan,
  run: Run,
  resume: Resume,
  undo: Undo,
  runs: Runs,
  'runs:export': RunsExport,
  'runs:import': RunsImport,
  status: Status,
  report: Report,
  verify: Verify,
  answer: Answer,
  'set-result': SetResult,
  pause: Pause,
  abort: Abort,
  note: Note,
  volumes: Volumes,
  capture: Capture,
  'if-safe': IfSafe,
  audit: Audit,
  duplicates: Duplicates,
  'runbook:list': RunbookList,
  'runbook:show': RunbookShow,
  'runbook:validate': RunbookValidate,
  'runbook:new': RunbookNew,
  'runbook:schema': RunbookSchema,
  'action:list': ActionList,
  'action:show': ActionShow,
  'target:list': TargetList,
  'target:add': TargetAdd,
  'target:check': TargetCheck,
  'target:pin': TargetPin,
  'target:rbac': TargetRbac,
  drill: Drill,
  'sandbox:start': SandboxStart,
  'sandbox:stop': SandboxStop,
  'sandbox:status': SandboxStatus,
  'sandbox:break': SandboxBreak,
  completion: Completion,
};
