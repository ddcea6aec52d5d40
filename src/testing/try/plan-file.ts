import { posix } from "node:path";
import { type Action, isPlanKind, type Plan } from "../../faults/search/index.js";
import { type ClientFault, isFaultKind, problemOf, rowOf } from "../../faults/table/index.js";
import { isRecord } from "../../lib/base/index.js";
import { isIgnoreRule } from "./ci/ignore.js";
import type { Scenario } from "./types.js";

const FORMAT = 1;

export interface PlanFile {
  readonly scenario: Scenario;
  readonly plan: Plan;
  /** See `packReference`. */
  readonly reference?: string | undefined;
}

export const planFileText = (file: PlanFile): string => `${JSON.stringify({ formatVersion: FORMAT, ...file }, undefined, 2)}\n`;

type Check = (value: unknown) => boolean;
const isCount: Check = (value) => typeof value === "number" && Number.isFinite(value) && value >= 0;
const isText: Check = (value) => typeof value === "string";
const isTexts: Check = (value) => Array.isArray(value) && value.every(isText);
const isFlag: Check = (value) => typeof value === "boolean";
const isWatch: Check = (value) => isRecord(value) && (value["side"] === "api" || value["side"] === "store") && isText(value["resource"]);
const isFault: Check = (value) => {
  if (!isRecord(value) || !isFaultKind(String(value["kind"]))) return false;
  const fault = value as unknown as ClientFault;
  return problemOf({ ...fault, user: "program", ...(rowOf(fault.kind).needs === "revision" && { revision: 1 }) }) === undefined;
};
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);
const isRelativePath: Check = (value) => typeof value === "string" && value === posix.normalize(value) && !posix.isAbsolute(value);
const isShell: Check = (value) => value === "sh" || value === "bash";

const SCENARIO: Readonly<Record<keyof Scenario, Check>> = {
  setup: isTexts,
  steps: isTexts,
  invariants: isTexts,
  nodes: isCount,
  endpoints: optional((value) => value === 1 || value === 3),
  controllers: isFlag,
  restarts: isFlag,
  quietMs: isCount,
  patienceMs: isCount,
  stepLimitMs: (value) => value === undefined || (isCount(value) && value !== 0),
  stepsShell: optional(isShell),
  setupShell: optional(isShell),
  stepsFile: optional(isRelativePath),
  setupFile: optional(isRelativePath),
  beforeEach: optional(isText),
  check: optional(isText),
  ignore: optional((value) => isTexts(value) && (value as string[]).every(isIgnoreRule)),
  deployment: optional(isText),
  account: optional(isText),
  isolates: optional(isFlag),
  asPod: optional(isFlag),
};
const PLAN: Readonly<Record<keyof Plan, Check>> = {
  kind: (value) => isPlanKind(String(value)),
  text: isText,
  actions: Array.isArray,
  graceMs: (value) => value === undefined || isCount(value),
  excusesExit: (value) => value === undefined || isFlag(value),
};
const ACTIONS: Readonly<Record<Action["do"], Readonly<Record<string, Check>>>> = {
  set: { fault: isFault, lastsMs: (value) => value === undefined || isCount(value) },
  hold: { watch: isWatch },
  release: { fault: isFault, again: (value) => value === undefined || isFault(value) },
  stop: {},
  start: {},
  restart: { keepsLocks: optional((value) => value === true) },
  pause: { fault: isFault },
  resume: {},
  cordon: {},
  uncordon: { owners: isTexts, pods: optional(isCount) },
  "delete child": { id: isText },
  "edit child": {
    id: isText,
    path: (value) => isTexts(value) && (value as unknown[]).length === 2,
    value: (value) => isText(value) || isCount(value),
  },
  "fail pod": {},
  "evict pod": {},
  "time travel": { resource: isText, nth: isCount },
  "second copy": {},
  "end lease": { nth: isCount },
};

function checkFields(value: unknown, fields: Readonly<Record<string, Check>>, path: string): void {
  if (!isRecord(value)) throw new SyntaxError(`${path} is missing, or no object`);
  const wrong = Object.keys({ ...fields, ...value }).find((name) => !Object.hasOwn(fields, name) || !fields[name]?.(value[name]));
  if (wrong !== undefined)
    throw new SyntaxError(`${path}.${wrong} is ${Object.hasOwn(fields, wrong) ? "missing or not valid" : "unknown"}`);
}

/** Validates the file, because users may write or edit it. Throws a SyntaxError that names the invalid field. */
export function parsePlanFile(text: string): PlanFile {
  const file: unknown = JSON.parse(text);
  if (isRecord(file) && Number(file["formatVersion"]) > FORMAT) throw new SyntaxError("it was written by a newer Trimast");
  checkFields(
    file,
    { formatVersion: (value) => value === FORMAT, scenario: isRecord, plan: isRecord, reference: optional(isText) },
    "the file",
  );
  const { scenario, plan, reference } = file as PlanFile;
  checkFields(scenario, SCENARIO, "scenario");
  checkFields(plan, PLAN, "plan");
  for (const [i, action] of plan.actions.entries()) {
    const cue = isRecord(action) && "after" in action ? "after" : "before";
    const isStep: Check = (value) =>
      Number.isInteger(value) &&
      Number(value) >= Number(cue === "after") &&
      Number(value) <= scenario.steps.length + Number(cue === "before");
    const known = isRecord(action) && Object.hasOwn(ACTIONS, action.do);
    checkFields(action, { do: () => known, [cue]: isStep, ...(known && ACTIONS[action.do]) }, `plan.actions[${i}]`);
  }
  return { scenario, plan, reference };
}
