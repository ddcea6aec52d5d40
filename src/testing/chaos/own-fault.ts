import type { ClusterView } from "../../cluster/members/index.ts";
import type { FaultOutcome, FaultRecord, ServiceCheck, Stage } from "../../faults/chaos/index.ts";
import { type MasterState, WAKE_MS } from "../../faults/findings/index.ts";
import { type Effect, type FaultVerb, getVerbDefinition, toProcessName } from "../../faults/table/index.ts";
import { majority } from "../../lib/base/index.ts";

// Describes and judges one fault that the user's command has injected.

/** From this length on, the clients are expected to have left a faulty master. */
const LONG_FAULT_MS = 30_000;

/** One verb on one victim. Harms that overlap form one fault. */
export interface Harm {
  readonly verb: FaultVerb;
  /** This is a master's name, or the instance of a service. */
  readonly victim: string;
  readonly isPartial: boolean;
  readonly sinceMs: number;
  /** This is set if the victim is a service. */
  readonly check?: ServiceCheck;
  wasSeen?: true;
}

const stateOf = ({ verb, isPartial, check }: Harm): MasterState | undefined =>
  isPartial || check ? undefined : getVerbDefinition(verb).masterState;
const listVictims = (harms: readonly Harm[]): readonly string[] => [...new Set(harms.map(({ victim }) => victim))];

/** Returns undefined if the master does not report its faults. */
export function isInForce({ verb, victim }: Harm, { members }: ClusterView): boolean | undefined {
  const { state, status } = members.find(({ name }) => name === victim) ?? {};
  if (verb === "kill" || verb === "stop") return state === "down";
  if (verb === "pause") return state === "paused";
  if (verb === "disk" || verb === "clock") return status && status.ownFaults[verb === "disk" ? "disk" : "clockOffsetMs"] !== undefined;
  return status?.faults.some(({ drop, delayMs }) => (verb === "cut" ? drop : delayMs > 0));
}

function findEffect(ofMasters: readonly Harm[], masterCount: number): Effect {
  if (masterCount - listVictims(ofMasters.filter(stateOf)).length < majority(masterCount)) return "outage";
  // The judges make the most allowances for a pause, because a paused master records nothing.
  return (ofMasters.find(({ verb }) => verb === "pause") ?? ofMasters.findLast(stateOf) ?? ofMasters.at(-1))?.verb ?? "service";
}

interface Situation {
  readonly masters: readonly string[];
  readonly leader: string | undefined;
  /** No other fault can come meanwhile, so the clients' failover can be followed. */
  readonly isAlone: boolean;
}

export class OwnFault {
  readonly record: FaultRecord;
  readonly #stage: Stage;
  readonly #harms: readonly Harm[];
  readonly #leader: string | undefined;
  readonly #usedBefore: readonly string[];
  #isFollowed = false;
  #longOutcome: Partial<FaultOutcome> = {};

  constructor(stage: Stage, harms: readonly Harm[], { masters, leader, isAlone }: Situation) {
    const { observer } = stage;
    const startMs = stage.nowMs();
    const [ofMasters, ofServices] = [harms.filter(({ check }) => !check), harms.filter(({ check }) => check)];
    const names = harms.map(({ verb, victim, check }) => (check ? `${verb}@${toProcessName(victim)}` : verb));
    this.#stage = stage;
    this.#harms = harms;
    this.#leader = leader;
    this.#usedBefore = observer.activity.usedMasters(startMs);
    this.record = {
      name: `own ${[...new Set(names)].join("+")}`,
      ownEffect: findEffect(ofMasters, masters.length),
      victims: listVictims(ofMasters),
      services: ofServices.length === 0 ? undefined : listVictims(ofServices),
      startMs,
      endMs: Number.POSITIVE_INFINITY,
      healedMs: Number.POSITIVE_INFINITY,
    };
    const [harm] = harms;
    const state = harm && harms.length === 1 && isAlone ? stateOf(harm) : undefined;
    if (harm === undefined || state === undefined) return;
    this.#isFollowed = true;
    stage.tell({ kind: "failover began", state, startMs, masters: [harm.victim], limitMs: { store: LONG_FAULT_MS, api: LONG_FAULT_MS } });
  }

  get #hasWaitingClients(): boolean {
    return this.#isFollowed && (this.#stage.observer.failover?.uses.waitingUses.length ?? 0) > 0;
  }

  /** Call this just before the repair. `isForeseen` is false if the repair has already happened, and may have ended the clients' waits. */
  async end(isForeseen: boolean): Promise<void> {
    const { tell, nowMs } = this.#stage;
    this.record.endMs = nowMs();
    const lengthMs = this.record.endMs - this.record.startMs;
    if (!this.#isFollowed) return;
    if (lengthMs < LONG_FAULT_MS || !isForeseen) {
      this.#isFollowed = false;
      return tell({ kind: "failover abandoned" });
    }
    const revision = this.#hasWaitingClients ? await this.#stage.readRevision().catch(() => 0) : 0;
    // An outage fails the run if it has lasted through the fault, however long the user has made that.
    tell({ kind: "failover ended", atMs: nowMs(), revision, limitMs: { store: lengthMs, api: lengthMs } });
  }

  /** The observer follows one failover at a time, so call this before the next fault begins. */
  concludeFailover({ isCutShort }: { readonly isCutShort: boolean }): void {
    if (!this.#isFollowed) return;
    this.#isFollowed = false;
    this.#stage.tell({ kind: "failover concluded", isCutShort });
    this.#longOutcome = { standsFor: [`long-${this.record.ownEffect}`] };
  }

  /** Call this after the repair. Services that another fault still holds are concluded with that one. */
  async conclude(stillHarmed: readonly Harm[]): Promise<void> {
    const stage = this.#stage;
    const ofMasters = this.#describeEffectOnMasters();
    this.record.outcome = ofMasters ?? { hadEffect: true, whyNot: "", targets: [] };
    if (this.#hasWaitingClients)
      await stage.waitUntil(
        () => false,
        WAKE_MS,
        () => "the clients to return",
      );
    this.concludeFailover({ isCutShort: stage.isOver() });
    const ended = this.#harms.filter((harm) => !stillHarmed.includes(harm));
    const outcomes = [ofMasters ?? [], await Promise.all(ended.flatMap(({ check }) => check?.conclude() ?? []))].flat();
    const felt = outcomes.filter(({ hadEffect }) => hadEffect);
    const outcome = outcomes.find(({ miss }) => miss) ?? felt.at(-1) ?? outcomes[0] ?? this.record.outcome;
    this.record.outcome = { ...outcome, ...this.#longOutcome };
  }

  #describeEffectOnMasters(): FaultOutcome | undefined {
    const { victims, ownEffect } = this.record;
    if (victims.length === 0) return undefined;
    const used = [...this.#usedBefore, ...this.#stage.observer.activity.usedMasters(this.#stage.nowMs())];
    const reachesClients = ownEffect === "outage" || victims.some((name) => name === this.#leader || used.includes(name));
    return { hadEffect: used.length > 0 && reachesClients, whyNot: "no client used those masters", targets: [] };
  }
}
