import { posix } from "node:path";
import { type Action, isPlanKind, type Plan } from "../../faults/search/index.js";
import { type ClientFault, getFaultDefinition, isFaultKind, validateFault } from "../../faults/table/index.js";
import { isRecord } from "../../lib/base/index.js";
import { isIgnoreRule } from "./ci/ignore.js";
import type { Scenario } from "./types.js";

// Writes and reads plan files. When `trimast try` finds a failure, it saves the test's settings (the scenario) and the
// faults that caused it (the plan) as JSON, so that users can replay the failure.

const FORMAT_VERSION = 1;

export interface PlanFile {
  readonly scenario: Scenario;
  readonly plan: Plan;
  /** The cached baseline, which is the compressed record of the runs without faults (see `packBaseline`). */
  readonly reference?: string | undefined;
}

export const serializePlanFile = (file: PlanFile): string =>
  `${JSON.stringify({ formatVersion: FORMAT_VERSION, ...file }, undefined, 2)}\n`;

type Validator = (value: unknown) => boolean;
const isNonNegativeNumber: Validator = (value) => typeof value === "number" && Number.isFinite(value) && value >= 0;
const isString: Validator = (value) => typeof value === "string";
const isStringArray: Validator = (value) => Array.isArray(value) && value.every(isString);
const isBoolean: Validator = (value) => typeof value === "boolean";
const isWatch: Validator = (value) =>
  isRecord(value) && (value["side"] === "api" || value["side"] === "store") && isString(value["resource"]);
const isFault: Validator = (value) => {
  if (!isRecord(value) || !isFaultKind(String(value["kind"]))) return false;
  const fault = value as unknown as ClientFault;
  return (
    // The user and the revision are only filled in when the plan runs, so validate with placeholders.
    validateFault({ ...fault, user: "program", ...(getFaultDefinition(fault.kind).needs === "revision" && { revision: 1 }) }) === undefined
  );
};
const optional =
  (check: Validator): Validator =>
  (value) =>
    value === undefined || check(value);
const isRelativePath: Validator = (value) => typeof value === "string" && value === posix.normalize(value) && !posix.isAbsolute(value);
const isShell: Validator = (value) => value === "sh" || value === "bash";

const SCENARIO_FIELDS: Readonly<Record<keyof Scenario, Validator>> = {
  setup: isStringArray,
  steps: isStringArray,
  invariants: isStringArray,
  nodes: isNonNegativeNumber,
  endpoints: optional((value) => value === 1 || value === 3),
  controllers: isBoolean,
  restarts: isBoolean,
  quietMs: isNonNegativeNumber,
  patienceMs: isNonNegativeNumber,
  stepLimitMs: (value) => value === undefined || (isNonNegativeNumber(value) && value !== 0),
  stepsShell: optional(isShell),
  setupShell: optional(isShell),
  stepsFile: optional(isRelativePath),
  setupFile: optional(isRelativePath),
  beforeEach: optional(isString),
  check: optional(isString),
  ignore: optional((value) => isStringArray(value) && (value as string[]).every(isIgnoreRule)),
  deployment: optional(isString),
  account: optional(isString),
  isolates: optional(isBoolean),
  asPod: optional(isBoolean),
};
const PLAN_FIELDS: Readonly<Record<keyof Plan, Validator>> = {
  kind: (value) => isPlanKind(String(value)),
  text: isString,
  actions: Array.isArray,
  graceMs: (value) => value === undefined || isNonNegativeNumber(value),
  excusesExit: (value) => value === undefined || isBoolean(value),
};
/** Lists the fields of each kind of action. `Action` documents what they mean. */
const ACTION_FIELDS: Readonly<Record<Action["do"], Readonly<Record<string, Validator>>>> = {
  set: { fault: isFault, lastsMs: (value) => value === undefined || isNonNegativeNumber(value) },
  hold: { watch: isWatch },
  release: { fault: isFault, again: (value) => value === undefined || isFault(value) },
  stop: {},
  start: {},
  restart: { keepsLocks: optional((value) => value === true) },
  pause: { fault: isFault },
  resume: {},
  cordon: {},
  uncordon: { owners: isStringArray, pods: optional(isNonNegativeNumber) },
  "delete child": { id: isString },
  "edit child": {
    id: isString,
    path: (value) => isStringArray(value) && (value as unknown[]).length === 2,
    value: (value) => isString(value) || isNonNegativeNumber(value),
  },
  "fail pod": {},
  "evict pod": {},
  "time travel": { resource: isString, nth: isNonNegativeNumber },
  "second copy": {},
  "end lease": { nth: isNonNegativeNumber },
};

function checkFields(value: unknown, fields: Readonly<Record<string, Validator>>, path: string): void {
  if (!isRecord(value)) throw new SyntaxError(`${path} is missing or not an object`);
  const invalidField = Object.keys({ ...fields, ...value }).find((name) => !Object.hasOwn(fields, name) || !fields[name]?.(value[name]));
  if (invalidField !== undefined)
    throw new SyntaxError(`${path}.${invalidField} is ${Object.hasOwn(fields, invalidField) ? "missing or not valid" : "unknown"}`);
}

/** Validates the file, because users may write or edit it. Throws a SyntaxError that identifies the invalid field. */
export function parsePlanFile(text: string): PlanFile {
  const file: unknown = JSON.parse(text);
  if (isRecord(file) && Number(file["formatVersion"]) > FORMAT_VERSION) throw new SyntaxError("it was written by a newer Trimast");
  checkFields(
    file,
    { formatVersion: (value) => value === FORMAT_VERSION, scenario: isRecord, plan: isRecord, reference: optional(isString) },
    "the file",
  );
  const { scenario, plan, reference } = file as PlanFile;
  checkFields(scenario, SCENARIO_FIELDS, "scenario");
  checkFields(plan, PLAN_FIELDS, "plan");
  for (const [i, action] of plan.actions.entries()) {
    const timingField = isRecord(action) && "after" in action ? "after" : "before";
    // Steps count from 1. `before` may also be 0 (the controller's start) or one past the last step (the end).
    const firstStep = timingField === "after" ? 1 : 0;
    const lastStep = scenario.steps.length + (timingField === "before" ? 1 : 0);
    const isStep: Validator = (value) => Number.isInteger(value) && Number(value) >= firstStep && Number(value) <= lastStep;
    const isKnownAction = isRecord(action) && Object.hasOwn(ACTION_FIELDS, action.do);
    checkFields(
      action,
      { do: () => isKnownAction, [timingField]: isStep, ...(isKnownAction && ACTION_FIELDS[action.do]) },
      `plan.actions[${i}]`,
    );
  }
  return { scenario, plan, reference };
}
