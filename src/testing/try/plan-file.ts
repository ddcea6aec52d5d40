import { posix } from "node:path";
import { type Action, isPlanKind, type Plan } from "../../faults/search/index.ts";
import { type ClientFault, getFaultDefinition, isFaultKind, validateFault } from "../../faults/table/index.ts";
import { findRelease } from "../../kube/meta/release/index.ts";
import { SecretValues } from "../../kube/secrets/index.ts";
import { encodeJson, isRecord, omitUndefined, parseJson } from "../../lib/base/index.ts";
import { isIgnoreRule } from "./ci/ignore.ts";
import type { Scenario } from "./types.ts";

// Writes and reads the plan files of `trimast try`, which tests a controller by injecting faults while it runs the user's
// test steps. When it finds a failure, it saves the test's settings (the scenario) and the faults that caused the failure
// (the plan) as JSON, so that users can replay it. The field names in this file are part of that format, so they cannot change.

const FORMAT_VERSION = 1;

export interface PlanFile {
  readonly scenario: Scenario;
  readonly plan: Plan;
  /** The compressed results of the runs without faults. A replay is compared with them, so that it need not repeat those runs. */
  readonly packedBaseline?: string | undefined;
}

type StoredPlanFile = Pick<PlanFile, "scenario" | "plan"> & { readonly reference?: PlanFile["packedBaseline"] };

/**
 * People commit and publish plan files. The calling shell may have expanded a password into `--check` or `--before-each`, so those are
 * saved without secrets. The reference is then left out too, because its checksum covers them and would confirm a guess.
 */
export function serializePlanFile({ scenario, plan, packedBaseline }: PlanFile): string {
  const secrets = new SecretValues().addEnvironment(process.env);
  const [beforeEach, check] = [scenario.beforeEach, scenario.check].map((command) => command && secrets.redactShellCommand(command));
  const reference = beforeEach === scenario.beforeEach && check === scenario.check ? packedBaseline : undefined;
  const stored: StoredPlanFile = { scenario: { ...scenario, ...omitUndefined({ beforeEach, check }) }, plan, reference };
  return `${encodeJson({ formatVersion: FORMAT_VERSION, ...stored }, undefined, 2)}\n`;
}

type Validator = (value: unknown) => boolean;
const isNonNegativeNumber: Validator = (value) => typeof value === "number" && Number.isFinite(value) && value >= 0;
const isString: Validator = (value) => typeof value === "string";
const isStringArray: Validator = (value) => Array.isArray(value) && value.every(isString);
const isBoolean: Validator = (value) => typeof value === "boolean";
/** A watch is identified by its resource and its `side`, which is the Kubernetes API or the etcd store. */
const isWatch: Validator = (value) =>
  isRecord(value) && (value["side"] === "api" || value["side"] === "store") && isString(value["resource"]);
const isFault: Validator = (value) => {
  if (!isRecord(value) || !isFaultKind(String(value["kind"]))) return false;
  const fault = value as unknown as ClientFault;
  // A saved fault has no user and no revision, because they are filled in when the plan runs. Validate it with placeholders.
  const needsRevision = getFaultDefinition(fault.kind).extraParameter === "revision";
  return validateFault({ ...fault, user: "placeholder", ...(needsRevision && { revision: 1 }) }) === undefined;
};
const optional =
  (check: Validator): Validator =>
  (value) =>
    value === undefined || check(value);
const isRelativePath: Validator = (value) => typeof value === "string" && value === posix.normalize(value) && !posix.isAbsolute(value);
const isShell: Validator = (value) => value === "sh" || value === "bash";

const SCENARIO_FIELDS: Readonly<Record<keyof Scenario, Validator>> = {
  // Shell commands. `setup` runs before the controller starts, and `steps` while it is running.
  setup: isStringArray,
  steps: isStringArray,
  // CEL expressions that must hold for the cluster's state.
  invariants: isStringArray,
  // The number of simulated nodes.
  nodes: isNonNegativeNumber,
  kubernetes: optional((value) => typeof value === "string" && findRelease(value) !== undefined),
  // The backup that the cluster starts from.
  from: optional(isString),
  // The number of etcd endpoints that the controller is given.
  endpoints: optional((value) => value === 1 || value === 3),
  // Whether the cluster runs its built-in controllers and scheduler.
  controllers: isBoolean,
  // Whether the controller under test is restarted when it dies.
  restarts: isBoolean,
  // The controller counts as idle after this long without a change.
  quietMs: isNonNegativeNumber,
  // How long a wrong cluster state may last before it counts as a failure.
  patienceMs: isNonNegativeNumber,
  // How long a step may run without any change in the cluster.
  stepLimitMs: optional((value) => isNonNegativeNumber(value) && value !== 0),
  stepsShell: optional(isShell),
  setupShell: optional(isShell),
  // The files from which the commands were read.
  stepsFile: optional(isRelativePath),
  setupFile: optional(isRelativePath),
  // A shell command that resets state outside the cluster before each run.
  beforeEach: optional(isString),
  // A shell command that verifies the result of each run.
  check: optional(isString),
  // RESOURCE:PATH rules for the fields that are not compared between runs.
  ignore: optional((value) => isStringArray(value) && (value as string[]).every(isIgnoreRule)),
  // [NAMESPACE/]NAME of the Deployment that normally runs the controller. During the test, a local process runs instead of its pods.
  deployment: optional(isString),
  // [NAMESPACE/]NAME of the service account that the controller under test uses.
  account: optional(isString),
  // Whether each run has its own network namespace.
  isolates: optional(isBoolean),
  // Whether the controller gets the arguments of the Deployment's container, and is restarted whenever it exits.
  asPod: optional(isBoolean),
};

const PLAN_FIELDS: Readonly<Record<Exclude<keyof Plan, "firstFaultText">, Validator>> = {
  kind: (value) => isPlanKind(String(value)),
  // The plan's description for the user.
  text: isString,
  actions: Array.isArray,
  // Extra time for the controller to recover.
  graceMs: optional(isNonNegativeNumber),
  // If true, an exit of the controller is not a failure, and the controller is restarted.
  excusesExit: optional(isBoolean),
};

/** Lists the fields of each kind of action. The key is the value of the action's `do` field. */
const ACTION_FIELDS: Readonly<Record<Action["do"], Readonly<Record<string, Validator>>>> = {
  // Injects a fault. With `lastsMs`, it is removed that long after it first affects a request.
  set: { fault: isFault, lastsMs: optional(isNonNegativeNumber) },
  // Withholds a watch's events until "release".
  hold: { watch: isWatch },
  // Terminates the held watch with `fault`, and drops the withheld events. `again` is a second fault, which terminates the watch once
  // more after the controller has reopened it.
  release: { fault: isFault, again: optional(isFault) },
  // "stop" kills the controller, "start" starts it again, and "restart" does both. With `keepsLocks`, the new process starts while the
  // Kubernetes Leases and etcd leases of the killed process still exist.
  stop: {},
  start: {},
  restart: { keepsLocks: optional((value) => value === true) },
  // Suspends the controller (SIGSTOP) at the request that `fault` selects, until "resume".
  pause: { fault: isFault },
  resume: {},
  // "cordon" cordons all nodes, so that new pods stay pending until "uncordon". `owners` holds the IDs of the objects that own those
  // pods. It is a failure if an owner reports that it is ready while the number of running pods is less than `pods` (by default 1).
  cordon: {},
  uncordon: { owners: isStringArray, pods: optional(isNonNegativeNumber) },
  // A child is an object that the controller created. `path` is the field to edit, such as ["spec", "replicas"].
  "delete child": { id: isString },
  "edit child": {
    id: isString,
    path: (value) => isStringArray(value) && (value as unknown[]).length === 2,
    value: (value) => isString(value) || isNonNegativeNumber(value),
  },
  // These mark one of the controller's running pods as failed, or delete it.
  "fail pod": {},
  "evict pod": {},
  // Restarts the controller and serves it stale lists. They show the state just before the controller deleted an object of this
  // resource for the `nth` time, counted from 0.
  "time travel": { resource: isString, nth: isNonNegativeNumber },
  // Blocks the controller's Lease renewals and starts a second copy of the controller, which should take over as the leader.
  "second copy": {},
  // Revokes the `nth` etcd lease (counted from 0) that the controller was granted.
  "end lease": { nth: isNonNegativeNumber },
};

function checkFields(value: unknown, fields: Readonly<Record<string, Validator>>, path: string): void {
  if (!isRecord(value)) throw new SyntaxError(`${path} is missing or not an object`);
  for (const name of Object.keys({ ...fields, ...value })) {
    if (!Object.hasOwn(fields, name)) throw new SyntaxError(`${path}.${name} is unknown`);
    if (!fields[name]?.(value[name])) throw new SyntaxError(`${path}.${name} is missing or not valid`);
  }
}

const isIntegerBetween =
  (min: number, max: number): Validator =>
  (value) =>
    Number.isInteger(value) && Number(value) >= min && Number(value) <= max;

function checkAction(action: Action, stepCount: number, path: string): void {
  // An action runs either before or after a step. Steps count from 1, but `before` may also be 0 (the controller's start) or one past
  // the last step (the end of the run).
  const isAfterStep = isRecord(action) && "after" in action;
  const timingField = isAfterStep ? { after: isIntegerBetween(1, stepCount) } : { before: isIntegerBetween(0, stepCount + 1) };
  const isKnownAction = isRecord(action) && Object.hasOwn(ACTION_FIELDS, action.do);
  const ownFields = isKnownAction ? ACTION_FIELDS[action.do] : {};
  checkFields(action, { do: () => isKnownAction, ...timingField, ...ownFields }, path);
}

/** Validates the file, because users may write or edit it. Throws a SyntaxError that identifies the invalid field. */
export function parsePlanFile(text: string): PlanFile {
  const file: unknown = parseJson(text);
  if (isRecord(file) && Number(file["formatVersion"]) > FORMAT_VERSION) throw new SyntaxError("it was written by a newer Trimast");
  checkFields(
    file,
    { formatVersion: (value) => value === FORMAT_VERSION, scenario: isRecord, plan: isRecord, reference: optional(isString) },
    "the file",
  );
  const { scenario, plan, reference } = file as StoredPlanFile;
  checkFields(scenario, SCENARIO_FIELDS, "scenario");
  checkFields(plan, PLAN_FIELDS, "plan");
  for (const [i, action] of plan.actions.entries()) checkAction(action, scenario.steps.length, `plan.actions[${i}]`);
  return { scenario, plan, packedBaseline: reference };
}
