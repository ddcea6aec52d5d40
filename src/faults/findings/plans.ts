import { isReplicaUser, isSameResource, toInstance } from "../table/index.ts";
import type { Entry } from "./entries.ts";
import { type ClientId, toClientKey } from "./finding.ts";

// What a client wants cannot be read from its silence. One that does not reopen a watch may have resigned, finished a request, or begun to
// poll. This file records the signs of such a change of plan.

/** At most this many of a process's leased keys, of its Leases, and of the ranges that it has read, are remembered. */
const KEYS_MAX = 1_000;

/** A hang-up this soon after a watch has ended is the reaction to it. Later ones may only close an idle connection. */
const HANG_UP_MS = 5_000;

interface Process {
  changedMs: number;
  watchEndedMs: number;
  hungUpMs: number;
  readonly leasedKeys: Set<string>;
  readonly lastReadMs: Map<string, number>;
  /** Each Kubernetes Lease that it has written runs out at this time. A leader usually gives one up by no longer renewing it. */
  readonly leaseEndsMs: Map<string, number>;
}

/** A replica may use several libraries, and both the store and the API. */
const toProcessKey = (client: ClientId): string => (isReplicaUser(client.user) ? toInstance(client.user) : toClientKey(client));

function dropOldest(keys: Set<string> | Map<string, number>): void {
  const [oldest = ""] = keys.keys();
  if (keys.size > KEYS_MAX) keys.delete(oldest);
}

export class PlanChanges {
  readonly #processes = new Map<string, Process>();
  #lastExitMs = 0;
  #lastEntryMs = 0;

  add(entry: Entry): void {
    const { leasedKeys, lastReadMs, leaseEndsMs } = this.#processOf(entry);
    this.#lastEntryMs = entry.atMs;
    if (entry.kind === "stored" && entry.leaseSeconds !== undefined)
      dropOldest(leaseEndsMs.set(entry.name, entry.atMs + entry.leaseSeconds * 1_000));
    if (entry.kind === "stored" && entry.lease !== undefined) dropOldest(leasedKeys.add(entry.resource));
    if (entry.kind === "read") {
      lastReadMs.delete(entry.resource);
      dropOldest(lastReadMs.set(entry.resource, entry.atMs));
    }
    if (entry.kind === "watch ended") this.#pairWithHangUp(Object.assign(this.#processOf(entry), { watchEndedMs: entry.atMs }));
    const givesUpLease =
      entry.kind === "lease revocation" ||
      (entry.kind === "keep-alive ended" && entry.isByClient) ||
      (entry.kind === "deletion" && leasedKeys.delete(entry.resource)) ||
      (entry.kind === "stored" && entry.leaseSeconds === 0);
    if (givesUpLease || entry.kind === "watch opened" || entry.kind === "lease granted") this.#addChange(entry, entry.atMs);
  }

  /** The relay reports sooner than the journals, so this may come before the end of the watch to which it reacts. */
  addHangUp(client: ClientId, atMs: number): void {
    this.#pairWithHangUp(Object.assign(this.#processOf(client), { hungUpMs: atMs }));
  }

  #pairWithHangUp(process: Process): void {
    const delayMs = process.hungUpMs - process.watchEndedMs;
    if (delayMs >= 0 && delayMs <= HANG_UP_MS) process.changedMs = Math.max(process.changedMs, process.hungUpMs);
  }

  #addChange(client: ClientId, atMs: number): void {
    const process = this.#processOf(client);
    process.changedMs = Math.max(process.changedMs, atMs);
  }

  addExit(instance: string, atMs: number): void {
    this.#lastExitMs = atMs;
    this.#addChange({ side: "store", user: instance }, atMs);
  }

  hasChangedSince(watch: ClientId & { readonly resource: string }, sinceMs: number): boolean {
    const { changedMs, lastReadMs, leaseEndsMs } = this.#processOf(watch);
    // A client without a replica's name may have belonged to any process that has exited.
    const exitMs = isReplicaUser(watch.user) ? 0 : this.#lastExitMs;
    const hasReadAgain = [...lastReadMs].some(([keys, atMs]) => atMs >= sinceMs && isSameResource(watch.side, keys, watch.resource));
    const hasLeftLease = [...leaseEndsMs.values()].some((endMs) => endMs >= sinceMs && endMs < this.#lastEntryMs);
    return hasReadAgain || hasLeftLease || Math.max(changedMs, exitMs) >= sinceMs;
  }

  #processOf(client: ClientId): Process {
    const key = toProcessKey(client);
    const process = this.#processes.get(key) ?? {
      changedMs: 0,
      watchEndedMs: Number.NEGATIVE_INFINITY,
      hungUpMs: Number.NEGATIVE_INFINITY,
      leasedKeys: new Set(),
      lastReadMs: new Map(),
      leaseEndsMs: new Map(),
    };
    this.#processes.set(key, process);
    return process;
  }
}
