import { formatShortDuration } from "../table/index.ts";
import { type ClientActivity, toUseKey, toUseKind, type Use } from "./activity.ts";
import { type Entry, type EntryOf, toScopeKey, toWatchKey } from "./entries.ts";
import type { Occurrence } from "./finding.ts";
import type { OutageCause } from "./kinds.ts";
import { FAILOVER_PROOF_MS } from "./limits.ts";
import type { MasterState } from "./outages.ts";

// Judges whether clients leave a master that stays down, paused or cut off while a majority serves. A silent client may be idle, so a
// failure needs evidence from the master's return: a watch that then gets its overdue events. How long calls waited is in `waits.ts`.

interface Observation {
  readonly use: Use;
  /** The client called several masters before the fault, so a call that another one serves does not show that it has left. */
  readonly isSpread: boolean;
  /** The client was served by another master, or closed its watch, before the fault ended. */
  answer?: "moved" | "closed";
  /** The client's first call or new watch after the fault. */
  comeback?: EntryOf<"call" | "watch opened">;
  watchEnd?: EntryOf<"watch ended">;
  hadOverdueEvents?: true;
  /** A master recorded a call of the client during the fault. */
  hasCalled?: true;
}

export interface FailoverOptions {
  readonly state: MasterState;
  readonly masters: readonly string[];
  /** The uses of the faulty masters when the fault begins. */
  readonly uses: readonly Use[];
  readonly startMs: number;
  readonly activity: ClientActivity;
}

type Diagnosis = readonly [cause: OutageCause, level: Occurrence["level"]];

/** Follows the clients of one master through one fault and its aftermath. */
export class FailoverCheck {
  readonly #options: FailoverOptions;
  /** The key is that of a watch's scope, or of a use. Equal watches share a list, and are matched by count. */
  readonly #observations = new Map<string, Observation[]>();
  #end = { atMs: Number.POSITIVE_INFINITY, revision: 0 };

  constructor(options: FailoverOptions) {
    this.#options = options;
    for (const use of options.uses) {
      const key = use.kind === "watch" ? toScopeKey(use.opening) : toUseKey(use);
      const observation = { use, isSpread: options.activity.isSpread(use) };
      this.#observations.set(key, [...(this.#observations.get(key) ?? []), observation]);
    }
  }

  get waitingUses(): readonly Use[] {
    return this.#all.filter((observation) => observation.answer === undefined || observation.isSpread).map(({ use }) => use);
  }
  /** A client without a watch that made no call during or just after the fault may never have noticed it. */
  get idleUses(): readonly Use[] {
    return this.#unanswered.filter(({ use, comeback, hasCalled }) => use.kind !== "watch" && !comeback && !hasCalled).map(({ use }) => use);
  }
  get hasAllMoved(): boolean {
    return this.#unanswered.length === 0;
  }
  get hasAllEvidence(): boolean {
    return this.#unanswered.every((observation) => observation.comeback !== undefined || this.#hasKeptWatch(observation));
  }

  /** Call this just before the master is healed, with the store's revision. */
  end(atMs: number, revision: number): void {
    this.#end = { atMs, revision };
  }

  /** Call this before the entry is added to the activity. */
  add(entry: Entry): void {
    if (entry.kind === "call") this.#addCall(entry);
    if (entry.kind === "watch opened") this.#addRequest(toScopeKey(entry), entry);
    if (entry.kind === "watch ended" || entry.kind === "sent") this.#addWatchEvent(entry);
  }

  /** Lists the uses that did not move. */
  conclude(): readonly (Occurrence & { readonly use: Use })[] {
    return this.#unanswered.flatMap((observation) => {
      const { use } = observation;
      const [cause, level] = this.#diagnose(observation) ?? [];
      const subject = use.kind === "watch" ? `watch of ${use.opening.resource}` : use.kind;
      const text = `did not move its ${subject} to another master while ${this.#describeFault(use)}`;
      return level === undefined ? [] : { kind: "outage", cause, level, client: use.client, text, atMs: this.#options.startMs, use };
    });
  }

  get #all(): readonly Observation[] {
    return [...this.#observations.values()].flat();
  }
  get #unanswered(): readonly Observation[] {
    return this.#all.filter(({ answer }) => answer === undefined);
  }

  #describeFault({ master }: Use): string {
    return `${master} was ${this.#options.state} for ${formatShortDuration(this.#end.atMs - this.#options.startMs)}`;
  }

  #addCall(call: EntryOf<"call">): void {
    const key = toUseKey({ client: call, kind: toUseKind(call) });
    const [observation] = this.#observations.get(key) ?? [];
    if (observation === undefined || call.atMs < this.#options.startMs) return;
    if (call.atMs < this.#end.atMs) observation.hasCalled = true;
    this.#addRequest(key, call);
  }

  #addRequest(key: string, request: EntryOf<"call" | "watch opened">): void {
    const observation = this.#observations.get(key)?.find(({ answer, comeback }) => answer !== "moved" && comeback === undefined);
    if (observation === undefined) return;
    const isServed = request.kind === "watch opened" || (!request.isError && request.atMs >= this.#options.startMs + FAILOVER_PROOF_MS);
    if (request.atMs >= this.#end.atMs) observation.comeback = request;
    else if (isServed && !this.#options.masters.includes(request.master)) observation.answer = "moved";
  }

  #addWatchEvent(entry: EntryOf<"watch ended" | "sent">): void {
    const opening = this.#options.activity.findOpening(entry);
    const isAfterFault = entry.atMs >= this.#end.atMs;
    for (const observation of (opening && this.#observations.get(toScopeKey(opening))) ?? []) {
      const { use } = observation;
      if (entry.kind === "sent") {
        if (isAfterFault && !entry.isInitial && entry.shown.some(({ revision }) => revision <= this.#end.revision))
          observation.hadOverdueEvents = true;
      } else if (use.kind === "watch" && toWatchKey(use.opening) === toWatchKey(entry)) {
        observation.watchEnd = entry;
        if (!isAfterFault && (entry.how === "by the client" || entry.isTimeout)) observation.answer ??= "closed";
      }
    }
  }

  /** A master that returns may end its watches before it notices that their clients have left. Only a new watch then shows that one waited. */
  #hasKeptWatch({ use, watchEnd, comeback }: Observation): boolean {
    if (use.kind !== "watch" || this.#options.state === "down") return false;
    return watchEnd === undefined || (watchEnd.atMs >= this.#end.atMs && watchEnd.how !== "by the client" && comeback !== undefined);
  }

  #diagnose(observation: Observation): Diagnosis | undefined {
    const { state, activity } = this.#options;
    const { use, comeback, hadOverdueEvents = false } = observation;
    if (this.#hasKeptWatch(observation))
      return [state === "paused" ? "no pings" : "no leader required", hadOverdueEvents ? "failure" : "warning"];
    if (comeback?.master !== use.master) return undefined;
    // A watch that starts at the present may be a new one, whose client had finished with the old one while the master was down.
    const isResumption = comeback.kind === "watch opened" && comeback.after !== undefined && comeback.after < this.#end.revision;
    if (state !== "down" || !activity.hasUsedOneMaster(use)) return ["no failover", "observation"];
    // The relay cannot see refused connections, so it is unknown whether a silent client needed a master that was down.
    return ["one endpoint", isResumption ? "failure" : use.kind === "watch" || use.isRegular ? "not judged" : "observation"];
  }
}
