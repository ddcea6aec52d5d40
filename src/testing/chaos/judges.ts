import { channel } from "node:diagnostics_channel";
import type { RelayBatch } from "../../faults/calls/index.ts";
import { effectOf, type FaultRecord, faultsDuring, LONG_FAULT_NAMES } from "../../faults/chaos/index.ts";
import {
  AMBIGUITY,
  type ClientId,
  type ClientObserver,
  type FindFaults,
  type Finding,
  type Gap,
  type Occurrence,
  RETURN_MS,
  type RunEvent,
  toWatchFinding,
  toWatchGap,
} from "../../faults/findings/index.ts";
import type { JournalEntry } from "../../faults/journal/index.ts";
import type { FaultEvidence } from "../../faults/verdict/index.ts";
import { ClientStats, type RequestCounts } from "./client.ts";
import { RelayedCalls, type RelaySummary } from "./relayed.ts";
import type { CountEvents, FindMaster, WatchSummary } from "./watches.ts";

// Everything that a run learns passes through here as an observation. The judges do no I/O and read no clock, so a recorded run can be
// judged again, which is how test/faults/laws.test.ts holds their laws.

/** A response that comes sooner after a fault's beginning may have been sent before the fault took effect. */
const EFFECT_MS = 1_000;
const observations = channel("trimast:chaos:observation");

export type Observation =
  | RunEvent
  | { readonly kind: "entry"; readonly entry: JournalEntry }
  | { readonly kind: "batch"; readonly batch: RelayBatch }
  | { readonly kind: "cut" | "cut ended" | "restart"; readonly instance: string; readonly atMs: number }
  | { readonly kind: "error exit"; readonly instance: string; readonly code: number; readonly atMs: number }
  /** Nothing after this time is evidence. A run is cut short by a failure or by the user. */
  | { readonly kind: "end"; readonly atMs: number; readonly isCutShort: boolean };

export interface JudgeOptions {
  readonly instances: readonly string[];
  /** The caller appends each fault as it begins. */
  readonly faults: readonly FaultRecord[];
  readonly maxWaitMs: number | undefined;
  readonly countEvents: CountEvents;
  readonly findMaster: FindMaster;
}

export interface ClientSummary extends RequestCounts {
  readonly watches: WatchSummary;
  readonly findings: readonly Finding[];
  readonly gaps: readonly Gap[];
  /** These two have an entry for each fault. A breach says which premise of the run did not hold. */
  readonly servicesByFault: readonly FaultEvidence["services"][];
  readonly breaches: readonly { readonly duringPlay: string | undefined; readonly untilNextFault: string | undefined }[];
  readonly unseenServices: readonly string[];
  /** These clients reached a master at an address that the relay does not have, so their waits are unknown. */
  readonly bypassers: readonly ClientId[];
  readonly refusals: readonly string[];
  readonly probeCount: number;
  readonly hasEndMark: boolean;
}

const findEffectMs = ({ name, startMs, endMs }: FaultRecord): number =>
  LONG_FAULT_NAMES.includes(name) ? endMs : Math.min(endMs, startMs + EFFECT_MS);

export class Judges {
  readonly observer: ClientObserver;
  readonly #options: JudgeOptions;
  readonly #journals: ClientStats;
  readonly #relayed: RelayedCalls;
  readonly #exited = new Set<string>();
  #end: Extract<Observation, { kind: "end" }> | undefined;

  constructor(options: JudgeOptions) {
    this.#options = options;
    this.#journals = new ClientStats(options.faults, options.countEvents, options.findMaster);
    this.observer = this.#journals.observer;
    this.#relayed = new RelayedCalls(options.faults, this.observer, options.maxWaitMs);
  }

  get requestCount(): number {
    return this.#journals.counts.requests;
  }

  readonly add = (observation: Observation): void => {
    observations.publish({ observation, options: this.#options });
    const endMs = this.#end?.atMs ?? Number.POSITIVE_INFINITY;
    if (observation.kind === "batch") return this.#relayed.addBatch(observation.batch, endMs);
    if (observation.kind === "entry") return observation.entry.atMs <= endMs ? this.#journals.add(observation.entry) : undefined;
    // A long fault that the end has cut short is still concluded.
    if (this.#end !== undefined && !observation.kind.startsWith("failover")) return;
    switch (observation.kind) {
      case "end":
        this.#end = observation;
        return;
      case "cut":
        return void this.#journals.cuts.push({ instance: observation.instance, fromMs: observation.atMs, toMs: Number.POSITIVE_INFINITY });
      case "cut ended":
        for (const cut of this.#journals.cuts) if (cut.instance === observation.instance) cut.toMs = Math.min(cut.toMs, observation.atMs);
        return;
      case "restart":
        this.#exited.delete(observation.instance);
        return this.#journals.addRestart(observation.instance, observation.atMs);
      case "error exit": {
        const { instance: user, code, atMs } = observation;
        return this.observer.findings.add({
          kind: "error exit",
          level: "not judged",
          client: { side: "store", user },
          atMs,
          text: `exited with ${code}`,
        });
      }
      default:
        if (observation.kind === "exit") this.#addExit(observation);
        this.observer.addEvent(observation);
    }
  };

  addRelayProblem(text: string): void {
    this.#relayed.addProblem(text);
  }

  /** Call this between faults, because a later compaction may remove the history that it needs. */
  evaluateWatches(nowMs: number): Promise<void> {
    return this.#journals.watches.evaluateUntil(nowMs);
  }

  /** Returns whether a client still has time to come back from the last faults. */
  isAwaitingReturn(nowMs: number): boolean {
    const hasTime = (sinceMs = 0): boolean => nowMs - sinceMs < RETURN_MS;
    const last = this.#options.faults.at(-1);
    const isAnyServed = last === undefined || this.#names.some((name) => this.#findLastServedMs(name) >= findEffectMs(last));
    return (
      this.#journals.watches.tracker.isAwaitingResumption(nowMs) ||
      this.observer.listOmissions(this.#findFaults).some(({ atMs }) => hasTime(atMs)) ||
      (hasTime(last?.healedMs) && (!isAnyServed || this.#listSilentServices(nowMs).length > 0))
    );
  }

  /** Says which premise did not hold between the fault's beginning and that time. */
  findBreach(fault: FaultRecord, endMs = fault.concludedMs ?? fault.healedMs): string | undefined {
    const needsQuorum = [fault.name, ...(fault.outcome?.standsFor ?? [])].some((name) => name.startsWith("long-"));
    return this.observer.premises.findBreach({ startMs: fault.startMs, endMs }, needsQuorum);
  }

  /** Judges the remaining watches, for which the masters must serve. */
  finishWatches(endMs: number): Promise<void> {
    return this.#journals.watches.finish(endMs);
  }

  /** Reaches the verdicts that need no master. Call it last. */
  conclude(endMs: number): { readonly client: ClientSummary; readonly relay: RelaySummary } {
    const { faults, instances, findMaster } = this.#options;
    const { findings, premises } = this.observer;
    const { counts, clients, refusals } = this.#journals;
    const watches = this.#journals.watches.summary;
    this.#addWatchFindings(watches);
    this.observer.finish(endMs, this.#findFaults, this.#end?.isCutShort ?? true);
    // A watcher that has not reopened its watch is silent for that very reason.
    for (const silence of this.#listSilentServices(endMs))
      if (!findings.all.some(({ kind, client }) => kind === "deaf" && client?.user === silence.client.user))
        findings.add(silence, "all calls");
    for (const event of new Set([...watches.lateEventsByFault.values()].flat())) {
      const spanned = faults.filter((_, index) => watches.lateEventsByFault.get(index)?.includes(event));
      this.#relayed.addLateEvent(spanned, event, event.journal === undefined ? "" : findMaster(event.journal));
    }
    this.#relayed.finish(endMs);
    const relay = this.#relayed.summary;
    const client: ClientSummary = {
      ...counts,
      watches,
      findings: findings.all,
      gaps: watches.groups.flatMap((group) => toWatchGap(group) ?? []),
      servicesByFault: faults.map((fault, index) => this.#describeServices(fault, index, watches)),
      breaches: faults.map((fault, index) => ({
        duringPlay: this.findBreach(fault),
        untilNextFault: this.findBreach(fault, faults[index + 1]?.startMs ?? endMs),
      })),
      unseenServices: instances.filter((instance) => !this.#isSeen(instance)),
      // The user cannot change how Trimast's own commands, such as `status`, reach the masters.
      bypassers: [...clients.values()].filter((one) => !this.#relayed.hasSeen(one) && !isOwnCommand(one)),
      refusals: [...new Set([...refusals, ...relay.refusals])],
      probeCount: premises.probeCount,
      hasEndMark: this.#end !== undefined,
    };
    return { client, relay };
  }

  get #names(): readonly string[] {
    const clients = [...this.#journals.clients.values()].filter((client) => !isOwnCommand(client));
    return [...new Set([...this.#options.instances, ...clients.map(({ user }) => user)])];
  }

  /** A restart that the run has forced must not hide what the service had stopped doing after an earlier fault. */
  #addExit({ instance, isForced, atMs }: Extract<RunEvent, { kind: "exit" }>): void {
    const omissions = isForced ? [...this.observer.listOmissions(this.#findFaults), ...this.#listSilentServices(atMs)] : [];
    const hitMs = this.#options.faults.at(-1)?.startMs ?? atMs;
    for (const omission of omissions)
      if (omission.client.user === instance && (omission.atMs ?? hitMs) + RETURN_MS <= hitMs) this.observer.findings.add(omission);
    this.#exited.add(instance);
  }

  #isSeen(instance: string): boolean {
    return this.observer.lastRequestMsOf(instance) > 0 || this.#relayed.lastAnsweredMs.has(instance);
  }

  #findLastServedMs(name: string): number {
    return Math.max(this.#relayed.lastAnsweredMs.get(name) ?? 0, this.#journals.lastServedMs.get(name) ?? 0);
  }

  readonly #findFaults: FindFaults = (startMs, endMs) =>
    faultsDuring(this.#options.faults, { startMs, endMs }).map((fault) => ({
      ...fault,
      preventsRenewal: ["outage", "renewals"].includes(effectOf(fault)),
    }));

  /** A running service that has no watch, and was not served after a fault, shows nothing of how it fared. */
  #listSilentServices(nowMs: number): readonly Occurrence[] {
    const { instances, faults } = this.#options;
    return instances.flatMap((user) => {
      const hasWatch = (["store", "api"] as const).some((side) => this.observer.activity.watchesOf({ side, user }).length > 0);
      const missed = faults.filter((fault) => fault.endMs <= nowMs && findEffectMs(fault) > this.#findLastServedMs(user));
      if (hasWatch || missed[0] === undefined || this.#exited.has(user) || !this.#isSeen(user)) return [];
      const indexes = missed.map((fault) => faults.indexOf(fault));
      const client = { side: "store", user } as const;
      return { kind: "gave up", level: "not judged", client, text: "fell silent", atMs: missed[0].endMs, faults: indexes };
    });
  }

  #addWatchFindings({ groups, byService }: WatchSummary): void {
    const { findings } = this.observer;
    for (const group of groups) {
      const finding = toWatchFinding(group);
      const { watch, verdict } = group.example;
      if (finding !== undefined) findings.add(finding, `${watch.resource}${watch.selection}`);
      // An end without a verdict is tolerable only beside others of that service that have one.
      const hasVerdict =
        byService
          .get(watch.user)
          ?.values()
          .some(({ ended, open }) => ended > open) ?? true;
      if (hasVerdict) continue;
      const text = `had no watch that could be judged: ${verdict.kind === "ambiguous" ? AMBIGUITY : "it ended too soon after the fault"}`;
      findings.add({ kind: "unclear watch", level: "not judged", client: watch, text, atMs: group.lastMs, faults: group.faults });
    }
  }

  #describeServices(fault: FaultRecord, index: number, { byService }: WatchSummary): FaultEvidence["services"] {
    const aimsAtRequests = ["watches", "renewals", "calls"].includes(effectOf(fault));
    const describe = (name: string) => ({
      isConcerned: !aimsAtRequests || this.#journals.hits.get(name)?.has(index) === true,
      wasServed: this.#findLastServedMs(name) >= findEffectMs(fault),
      watches: byService.get(name)?.get(index) ?? { ended: 0, open: 0 },
    });
    return Object.fromEntries(this.#names.map((name) => [name, describe(name)]));
  }
}

const isOwnCommand = ({ user, agent }: ClientId): boolean => user === "kubernetes-admin" && agent === "trimast";
