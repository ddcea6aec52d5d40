import { type Entry, type EntryOf, toScopeKey, toWatchKey } from "./entries.ts";
import { type ClientId, toClientId, toClientKey } from "./finding.ts";
import { ACTIVE_MS, REGULAR_SECONDS_MIN, SPREAD_CALLS, SPREAD_SWITCHES } from "./limits.ts";

/** One way in which a client depends on a master. Its calls, renewals and watches may each have their own connection. */
export type Use = { readonly client: ClientId; readonly master: string } & (
  | { readonly kind: "calls" | "renewals"; readonly isRegular: boolean }
  | { readonly kind: "watch"; readonly opening: EntryOf<"watch opened"> }
);

export const toUseKind = ({ verb }: EntryOf<"call">): "calls" | "renewals" => (verb === "renew" ? "renewals" : "calls");
export const toUseKey = ({ client, kind }: Pick<Use, "client" | "kind">): string => `${toClientKey(client)}\n${kind}`;

interface ServedCalls {
  readonly last: EntryOf<"call">;
  /** The latest seconds in which a call was served. */
  readonly seconds: readonly number[];
  readonly count: number;
  /** The client most recently changed masters at these calls. */
  readonly switches: readonly { readonly atMs: number; readonly count: number }[];
}

/** Tracks what each client is doing, and at which master, so that faults can aim at it. */
export class ClientActivity {
  readonly #watches = new Map<string, EntryOf<"watch opened">>();
  readonly #calls = new Map<string, ServedCalls>();
  readonly #lastWrites = new Map<string, Entry>();
  readonly #mastersByUse = new Map<string, Set<string>>();
  readonly #lastRequestMsByMaster = new Map<string, number>();

  add(entry: Entry): void {
    if (entry.kind === "call" || entry.kind === "watch opened") this.#lastRequestMsByMaster.set(entry.master, entry.atMs);
    if (entry.kind === "watch opened") {
      this.#watches.set(toWatchKey(entry), entry);
      for (const key of [toUseKey({ client: entry, kind: "watch" }), toScopeKey(entry)]) this.#addMaster(key, entry.master);
    }
    if (entry.kind === "watch ended") this.#watches.delete(toWatchKey(entry));
    if (entry.kind === "stored") this.#lastWrites.set(toClientKey(entry), entry);
    if (entry.kind === "call" && !entry.isError) this.#addCall(entry);
  }
  endJournal(source: string): void {
    for (const [key, watch] of this.#watches) if (watch.source === source) this.#watches.delete(key);
  }

  uses(nowMs: number): readonly Use[] {
    const sinceMs = nowMs - ACTIVE_MS;
    const watches = [...this.#watches.values()].map(
      (opening): Use => ({ kind: "watch", client: toClientId(opening), master: opening.master, opening }),
    );
    const calls = [...this.#calls.values()]
      .filter(({ last }) => last.atMs >= sinceMs)
      .map(({ last, seconds }): Use => {
        const isRegular = seconds.filter((second) => second * 1_000 >= sinceMs).length >= REGULAR_SECONDS_MIN;
        return { kind: toUseKind(last), client: toClientId(last), master: last.master, isRegular };
      });
    // A watcher that calls rarely reads only to restart its watch, so a fault would wait in vain for its next call.
    const isPartOfWatch = (use: Use): boolean =>
      use.kind === "calls" && !use.isRegular && this.#mastersByUse.has(toUseKey({ ...use, kind: "watch" }));
    return [...watches, ...calls.filter((use) => !isPartOfWatch(use))];
  }
  writers(nowMs: number): readonly ClientId[] {
    return [...this.#lastWrites.values()].filter(({ atMs }) => atMs >= nowMs - ACTIVE_MS).map(toClientId);
  }
  watchesOf(client: ClientId): readonly EntryOf<"watch opened">[] {
    const key = toClientKey(client);
    return [...this.#watches.values()].filter((watch) => toClientKey(watch) === key);
  }
  findOpening(entry: Parameters<typeof toWatchKey>[0]): EntryOf<"watch opened"> | undefined {
    return this.#watches.get(toWatchKey(entry));
  }
  /** Returns whether the client has a watch of that resource again, or was served such a call after `sinceMs`. */
  hasReturned(use: Use, sinceMs: number): boolean {
    if (use.kind === "watch") return this.watchesOf(use.client).some(({ resource }) => resource === use.opening.resource);
    return (this.#calls.get(toUseKey(use))?.last.atMs ?? 0) > sinceMs;
  }
  hasUsedOneMaster(use: Use): boolean {
    return this.#mastersByUse.get(use.kind === "watch" ? toScopeKey(use.opening) : toUseKey(use))?.size === 1;
  }
  /** Returns whether the calls alternate between masters. Either the client takes turns, or it consists of several processes. */
  isSpread(use: Use): boolean {
    const calls = this.#calls.get(toUseKey(use));
    const oldest = calls?.switches.at(-SPREAD_SWITCHES);
    if (use.client.side === "api" || calls === undefined || oldest === undefined) return false;
    return calls.last.atMs - oldest.atMs <= ACTIVE_MS || calls.count - oldest.count < SPREAD_CALLS;
  }
  /** Lists the masters that have an open watch or have had a recent request. */
  usedMasters(nowMs: number): readonly string[] {
    const called = [...this.#lastRequestMsByMaster].filter(([, atMs]) => atMs >= nowMs - ACTIVE_MS).map(([master]) => master);
    return [...new Set([...called, ...[...this.#watches.values()].map(({ master }) => master)])];
  }

  #addCall(call: EntryOf<"call">): void {
    const key = toUseKey({ client: call, kind: toUseKind(call) });
    const existing = this.#calls.get(key) ?? { last: call, seconds: [], count: 0, switches: [] };
    const seconds = [...new Set(existing.seconds).add(Math.floor(call.atMs / 1_000))].slice(-REGULAR_SECONDS_MIN);
    const count = existing.count + 1;
    const switches = existing.last.master === call.master ? existing.switches : [...existing.switches, { atMs: call.atMs, count }];
    this.#calls.set(key, { last: call, seconds, count, switches: switches.slice(-SPREAD_SWITCHES) });
    this.#addMaster(key, call.master);
  }
  #addMaster(key: string, master: string): void {
    this.#mastersByUse.set(key, (this.#mastersByUse.get(key) ?? new Set<string>()).add(master));
  }
}
