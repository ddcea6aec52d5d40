import type { KubeObject } from "../../../kube/meta/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import type { AdmissionChain } from "../admission/index.ts";
import type { ApiRequest, RequestInfo, RequestWork } from "../chain/index.ts";
import type { Registry, Target, Writer } from "../registry/index.ts";
import type { Found, PartSubresource, ResourceTable, User } from "../resources/index.ts";
import type { CachedObject, Cacher, StoredWrite } from "../storage/index.ts";
import { fenceOf } from "./fence.ts";
import type { Interceptor } from "./interceptor.ts";

/** What every verb works with. */
export interface Api {
  readonly table: ResourceTable;
  readonly registry: Registry;
  readonly cacher: Cacher;
  readonly clock: Clock;
  readonly log: Log;
  readonly admission: AdmissionChain;
  /** Tracks the owners of fields; undefined until server-side apply is served. */
  readonly ownership: Ownership | undefined;
  /** Throws the refusal, when the user may not do that too: an apply or an update that turns out to create. */
  readonly authorize?: (x: Exchange, verb: string) => Promise<void>;
  /** Without an interceptor, no faults can be aimed at clients. */
  readonly interceptor?: Interceptor | undefined;
  /**
   * Calls `taken` once an APIService routes this group and version to another server, or immediately if one does. Returns a function that
   * unsubscribes.
   */
  readonly onTakenOver?: (group: string, version: string, taken: () => void) => () => void;
}
/** The field managers of an object across a write, in the version of the request. */
export interface Ownership {
  updated(args: {
    readonly live: KubeObject | undefined;
    readonly object: KubeObject;
    readonly exchange: Exchange;
    readonly manager: string;
  }): KubeObject;
}

/** One request for a resource, on its way through a verb. */
export interface Exchange {
  readonly api: Api;
  readonly request: ApiRequest;
  readonly work: RequestWork;
  readonly info: RequestInfo;
  readonly found: Found;
  readonly part: PartSubresource | undefined;
  readonly user: User;
  readonly nowMs: number;
  readonly warnings: Set<string>;
  /** For the audit log; undefined where nothing is recorded of the request. */
  readonly annotate?: ((key: string, value: string) => void) | undefined;
  /** An interceptor sets these hooks to observe the result of a list, each stored write, and the options of a deletion. */
  readonly onListResult?: (items: readonly CachedObject[], revision: number, hasMore: boolean) => void;
  readonly onStoredWrite?: (write: StoredWrite) => void;
  readonly onDeleteOptions?: (options: { readonly isDryRun: boolean }) => void;
}

export const targetOf = (x: Exchange, name = x.info.name): Target => ({
  row: x.found.row,
  version: x.found.version,
  namespace: x.info.namespace,
  name,
  part: x.part,
});

const PLAIN_AGENT = /^[ -~]{1,128}$/;
/** The user agent up to its first slash stands in for a field manager that is not named. */
export function managerOf(x: Exchange, given: string): string {
  if (given !== "") return given;
  const agent = (x.request.header("user-agent") ?? "").split("/")[0] ?? "";
  if (PLAIN_AGENT.test(agent)) return agent;
  const printable = [...agent].filter((c) => /[\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.test(c)).join("");
  return printable === "" ? "unknown" : printable.slice(0, 128);
}
export function writerOf(x: Exchange, options: { readonly fieldManager: string; readonly dryRun: boolean }): Writer {
  const fence = fenceOf(x);
  return {
    user: x.user,
    fieldManager: managerOf(x, options.fieldManager),
    dryRun: options.dryRun,
    nowMs: x.nowMs,
    warn: (text) => x.warnings.add(text),
    fence,
    wrote: x.onStoredWrite,
    work: x.work,
    tally: x.work,
  };
}

/** Returns false if the request selects another name. A key ends with its object's name, so nothing has to be decoded. */
export function hasSelectedName({ info: { name } }: Exchange, { key }: { readonly key: string }): boolean {
  return name === "" || (key.endsWith(name) && key.at(-name.length - 1) === "/");
}
