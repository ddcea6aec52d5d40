import { isRecord } from "../../lib/base/index.ts";
import { failure } from "../meta/index.ts";

// Checks the arguments that JavaScript callers can get wrong in a way that the server would accept, with a wider effect than they meant.
// Each function returns the error, or undefined.

const WRITE_OPTIONS = ["fieldManager", "fieldValidation", "dryRun", "signal"];
const READ_OPTIONS = ["labelSelector", "fieldSelector", "resourceVersion", "resourceVersionMatch", "timeoutSeconds", "signal"];
/** Every constructor takes these, so that a program can pass one object to all of them. */
const CONTEXT_OPTIONS = ["client", "clock", "random", "log"];
const OPTION_NAMES = {
  get: ["resourceVersion", "signal"],
  list: [...READ_OPTIONS, "limit", "continue"],
  watch: [...READ_OPTIONS, "bookmarks", "sendInitialEvents", "shared", "isLate"],
  scope: ["namespace", "labelSelector", "fieldSelector"],
  synced: ["signal", "timeout"],
  InformerFactory: CONTEXT_OPTIONS,
  Informer: [...CONTEXT_OPTIONS, "selection", "transform", "mayVanish"],
  Reflector: [...CONTEXT_OPTIONS, "selection", "transform", "mayVanish", "store"],
  WorkQueue: [...CONTEXT_OPTIONS, "minMs", "maxMs", "meter"],
  EventRecorder: [...CONTEXT_OPTIONS, "component", "host", "isBusy"],
  LeaseElection: [
    ...CONTEXT_OPTIONS,
    ...["namespace", "name", "identity", "leaseMs", "renewDeadlineMs", "retryPeriodMs", "isGone", "isAlive", "isUnfit", "lead"],
  ],
  write: WRITE_OPTIONS,
  patch: [...WRITE_OPTIONS, "subresource", "force"],
  apply: ["namespace", "force", ...WRITE_OPTIONS],
  delete: ["gracePeriodSeconds", "propagationPolicy", "preconditions", "signal"],
  preconditions: ["uid", "resourceVersion"],
  selection: ["labelSelector", "fieldSelector", "limit"],
};

/** Without a usable name, the path would be that of the whole collection. Slashes count as separators even if they are escaped. */
export function checkName(kind: string, name: unknown): Error | undefined {
  if (typeof name === "string" && name !== "" && name !== "." && name !== ".." && !name.includes("/")) return undefined;
  return failure("BadRequest", `${typeof name === "string" ? `"${name}"` : String(name)} is not the name of a ${kind}`);
}

/** A misspelt option would be dropped, and with it a dry run, a precondition or a selector. `path` names the argument in the message. */
export function checkOptions(table: keyof typeof OPTION_NAMES, path: string, options: unknown): Error | undefined {
  if (!isRecord(options)) return new TypeError(`${path} must be an object`);
  const names = OPTION_NAMES[table];
  const unknownName = Object.keys(options).find((name) => !names.includes(name));
  if (unknownName !== undefined) return new TypeError(`${path} has no field "${unknownName}": its fields are ${names.join(", ")}`);
  const notNumber = Object.keys(options).find((name) => name.endsWith("Ms") && typeof (options[name] ?? 0) !== "number");
  return notNumber === undefined ? undefined : new TypeError(`${path}.${notNumber} must be a number of milliseconds`);
}

export const checkDeleteOptions = (method: string, options: { readonly preconditions?: unknown }): Error | undefined =>
  checkOptions("delete", `${method}: options`, options) ??
  checkOptions("preconditions", `${method}: options.preconditions`, options.preconditions ?? {});

/** A selector that is present but empty usually comes from an unset variable, and would select every object. */
export function checkSelection(selection: object): Error | undefined {
  const error = checkOptions("selection", "deleteCollection: selection", selection);
  if (error !== undefined) return error;
  const isEmpty = (value: unknown): boolean => typeof value !== "string" || value.trim() === "";
  const [emptySelector] = Object.entries(selection).find(([name, value]) => name !== "limit" && isEmpty(value)) ?? [];
  if (emptySelector === undefined) return undefined;
  return new TypeError(`deleteCollection: selection.${emptySelector} must be a selector: to delete every object, pass no selection`);
}
