import { toMilliseconds } from "../../lib/base/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { readers } from "../../store/etcd/checked/index.ts";
import type { ApiObject, Resource } from "../api/index.ts";
import { LEASE_MS, RENEW_DEADLINE_MS, RETRY_PERIOD_MS, RestClient } from "../client/index.ts";
import { dnsLabelErrors, qualifiedNameErrors } from "../meta/index.ts";
import { RECONCILE_TIMEOUT_MS, SYNC_TIMEOUT_MS, WORKERS, WORKERS_MAX } from "./limits.ts";
import type { Reconcile, Watched } from "./types.ts";

// Validates the options of `startController`, which may come from untyped JavaScript, and fills in their defaults.

const { callback, listOf, optionsObject, requireInteger, requireObject, requireString, throwTypeError, withDefault } = readers;
type Validator<T> = readers.Validator<T>;
const optional = <T>(read: Validator<T>): Validator<T | undefined> => withDefault(read, undefined);

/** Node's timers overflow after 24 days. */
const DURATION_MS_MAX = 2 ** 31 - 1;
const duration = (defaultMs: number): Validator<number> =>
  withDefault((value, path) => {
    const ms = toMilliseconds(value, path);
    return ms > 0 && ms <= DURATION_MS_MAX ? ms : throwTypeError(path, "more than 0 and at most 24 days", value);
  }, defaultMs);

const validName =
  (listErrors: (name: string) => readonly string[], expected: string): Validator<string> =>
  (value, path) =>
    listErrors(requireString(value, path)).length === 0 ? (value as string) : throwTypeError(path, expected, value);
const readLabel = validName((name) => dnsLabelErrors(name, false), "a name of lower-case letters, digits and hyphens");

const readResource: Validator<Resource> = (value, path) =>
  typeof requireObject(value, path)["resource"] === "string"
    ? (value as Resource)
    : throwTypeError(path, "one of RESOURCES, or a result of defineResource", value);

const readElection = optionsObject({
  namespace: optional(readLabel),
  leaseDuration: duration(LEASE_MS),
  renewDeadline: duration(RENEW_DEADLINE_MS),
  retryPeriod: duration(RETRY_PERIOD_MS),
});

const readOptions = optionsObject({
  name: readLabel,
  client: (value, path) => (value instanceof RestClient ? value : throwTypeError(path, "a client, as from await connectCluster()", value)),
  resource: readResource,
  owns: withDefault(listOf(readResource), []),
  watches: withDefault(listOf(optionsObject({ resource: readResource, map: callback<Watched<ApiObject>["map"]> })), []),
  reconcile: callback<Reconcile<ApiObject>>,
  finalize: optional(callback<Reconcile<ApiObject>>),
  finalizer: optional(validName(qualifiedNameErrors, "a name such as example.com/cleanup")),
  namespace: optional(readLabel),
  workers: withDefault((value, path) => {
    const count = requireInteger(value, path);
    return count >= 1 && count <= WORKERS_MAX ? count : throwTypeError(path, `from 1 to ${WORKERS_MAX}`, value);
  }, WORKERS),
  timeout: duration(RECONCILE_TIMEOUT_MS),
  syncTimeout: duration(SYNC_TIMEOUT_MS),
  election: (value, path) => {
    if (value === false) return undefined;
    const election = readElection(value, path);
    if (election.retryPeriod < election.renewDeadline && election.renewDeadline < election.leaseDuration) return election;
    throw new TypeError(`${path} needs a retryPeriod below the renewDeadline, and that below the leaseDuration`);
  },
  listen: optional((value, path) => {
    const text = requireString(value, path);
    const [host, port] = [text.slice(0, text.lastIndexOf(":")), text.slice(text.lastIndexOf(":") + 1)];
    if (!text.includes(":") || String(Number(port)) !== port) throwTypeError(path, 'an address such as "0.0.0.0:8080"', value);
    return { port: Number(port), ...(host !== "" && { host: host.replace("[", "").replace("]", "") }) };
  }),
  log: optional((value, path) =>
    typeof requireObject(value, path)["with"] === "function" ? (value as Log) : throwTypeError(path, "a log", value),
  ),
});

export function resolveOptions(input: unknown) {
  const options = readOptions(input, "startController: options");
  const { name, client, resource, owns, finalize } = options;
  if (options.finalizer !== undefined && finalize === undefined) throw new TypeError("startController: options.finalizer needs finalize");
  const unownable = owns.find((owned) => resource.namespaced && !owned.namespaced);
  if (unownable !== undefined)
    throw new TypeError(`startController: a ${resource.kind} has a namespace, and so cannot own a ${unownable.kind}`);
  return {
    ...options,
    finalizer: options.finalizer ?? `${name}.${resource.group || "core"}/cleanup`,
    log: (options.log ?? client.context.log).with({ controller: name }),
  };
}
export type Settings = ReturnType<typeof resolveOptions>;

export const readResult = optionsObject({ requeueAfter: optional(toMilliseconds) });
export const readCondition = optionsObject({
  type: requireString,
  status: (value, path) =>
    typeof value === "boolean" || value === "Unknown" ? value : throwTypeError(path, 'true, false or "Unknown"', value),
  reason: requireString,
  message: withDefault(requireString, ""),
});
