import { assertDefined } from "../../lib/base/index.ts";
import {
  type ClientOutage,
  type FailoverCheck,
  formatService,
  type MasterState,
  RETURN_MS,
  toClientKey,
  toUseKey,
  type Use,
  WAKE_MS,
} from "../findings/index.ts";
import type { Side } from "../table/index.ts";
import { type Attack, killAttack, partitionAttack, pauseAttack, toOutcome } from "./attacks.ts";
import { type Stage, Targets, waitFor } from "./stage.ts";

// Makes the attacks on masters outlast a client's timers. Each is a short attack whose wait is replaced.

/**
 * A client has this long to leave a faulty master. Only pings reveal a paused one: kube-apiserver's etcd client needs 40 s for that.
 * client-go needs 45 s, and backs off for up to 60 s after repeated failures.
 */
const FAILOVER_MS_MAX: Readonly<Record<MasterState, Record<Side, number>>> = {
  down: { store: 30_000, api: 90_000 },
  paused: { store: 60_000, api: 90_000 },
  "cut off": { store: 30_000, api: 90_000 },
};
const SHORT_ATTACKS = { down: killAttack, paused: pauseAttack, "cut off": partitionAttack } as const;
/** After 30 s of refused connections, gRPC's default backoff has grown to about this. */
const COMEBACK_MS_MAX = 20_000;
const OUTAGE_MS = 30_000;
const TYPICAL_MS = { failover: 15_000, outage: 45_000 };

export type LongAttack = Required<Pick<Attack, "perform" | "findTargets" | "undo" | "conclude" | "roundsMax" | "typicalMs">>;

/** Sorts the masters by their number of uses, the busiest first. */
function sortByUse(names: readonly string[], uses: readonly Use[]): readonly string[] {
  const countUses = (name: string): number => uses.filter(({ master }) => master === name).length;
  return names.toSorted((a, b) => countUses(b) - countUses(a));
}

function describeWait(reason: ClientOutage | boolean, { waitingUses: [use] }: FailoverCheck): string {
  if (typeof reason === "object") return `${formatService(reason.client.user)} to get a response to ${reason.call.method}`;
  if (use === undefined) return "the clients to leave that master";
  return `${formatService(use.client.user)} to move its ${use.kind} to another master`;
}

/** Keeps the busiest minority of the masters in this state until their clients have left them. */
export function createFailoverAttack(stage: Stage, state: MasterState): LongAttack {
  const { activity } = stage.observer;
  const targets = new Targets(() => activity.uses(stage.nowMs()), toUseKey);
  const minority = Math.max(1, Math.floor((stage.masterCount - 1) / 2));
  const limitMs = FAILOVER_MS_MAX[state];
  const getChecks = () => assertDefined(stage.observer.failover, "a failover");
  let isCutShort = false;
  let uses: readonly Use[] = [];
  return {
    roundsMax: Math.ceil(stage.masterCount / minority),
    typicalMs: TYPICAL_MS.failover,
    findTargets: () => targets.state,
    undo: targets.undo,
    perform: (context) => {
      const startMs = stage.nowMs();
      let masters: readonly string[] = [];
      uses = targets.take((candidates) => {
        const used = context.masters.names.filter((name) => candidates.some(({ master }) => master === name));
        masters = sortByUse(used, candidates).slice(0, minority);
        return candidates.filter((use) => masters.includes(use.master) || activity.isSpread(use));
      });
      // A client that takes turns among the masters meets the fault at any of them, so only one round is held to the limit for it.
      const spread = new Set(activity.uses(startMs).flatMap((use) => (activity.isSpread(use) ? toUseKey(use) : [])));
      const newSpread = uses.filter((use) => spread.has(toUseKey(use)));
      const awaitsTurns = newSpread.length > 0 || spread.size === 0;
      stage.tell({ kind: "failover began", state, startMs, masters, limitMs });
      const { uses: check, waits } = getChecks();
      const isOverdue = ({ client }: Use): boolean => stage.nowMs() - startMs >= limitMs[client.side];
      const wait = async (shortMs: number): Promise<void> => {
        await waitFor(stage, shortMs);
        const isDecided = (): boolean => {
          const awaited = [...newSpread, ...check.waitingUses.filter((use) => !spread.has(toUseKey(use)))];
          const reason = waits.findReasonToHold(stage.nowMs());
          return awaited.every(isOverdue) && (reason === false || (reason === true && !awaitsTurns));
        };
        await stage.waitUntil(isDecided, Number.POSITIVE_INFINITY, () => describeWait(waits.findReasonToHold(stage.nowMs()), check));
        isCutShort = stage.isOver();
        const revision = check.waitingUses.length > 0 && !isCutShort ? await stage.readRevision() : 0;
        stage.tell({ kind: "failover ended", atMs: stage.nowMs(), revision });
      };
      return SHORT_ATTACKS[state](state, 1, async () => masters).perform({ ...context, wait });
    },
    conclude: async () => {
      const { uses: check, waits } = getChecks();
      if (!check.hasAllMoved) {
        await stage.waitUntil(
          () => check.hasAllEvidence,
          state === "down" ? COMEBACK_MS_MAX : WAKE_MS,
          () => "the clients to return",
        );
        await waitFor(stage, WAKE_MS);
      }
      stage.tell({ kind: "failover concluded", isCutShort });
      const idleUses = new Set(check.idleUses.map(toUseKey));
      const affected = uses.map((use) => ({
        client: use.client,
        hadEffect: !idleUses.has(toUseKey(use)) || waits.wasAffected(use.client),
      }));
      return toOutcome(affected, "no call needed that master");
    },
  };
}

/** Kills a majority or all of the masters. The busiest survive, because only a running master can see how its clients retry. */
export function createOutageAttack(stage: Stage, extent: "majority" | "all"): LongAttack {
  const { observer } = stage;
  const listUses = (): readonly Use[] => observer.activity.uses(stage.nowMs());
  const targets = new Targets(listUses, ({ client }) => toClientKey(client));
  let uses: readonly Use[] = [];
  return {
    roundsMax: 1,
    typicalMs: TYPICAL_MS.outage,
    findTargets: () => targets.state,
    undo: targets.undo,
    perform: (context) => {
      const { names } = context.masters;
      targets.take();
      uses = listUses();
      const survivorCount = extent === "all" ? 0 : Math.floor((names.length - 1) / 2);
      return killAttack(extent, 1, async () => sortByUse(names, uses).slice(survivorCount)).perform({ ...context, durationMs: OUTAGE_MS });
    },
    conclude: async () => {
      const healedMs = stage.nowMs();
      await stage.waitUntil(
        () => uses.every((use) => observer.activity.hasReturned(use, healedMs)),
        RETURN_MS,
        () => "the clients to return",
      );
      // Masters that are down see no calls, so only a client's calls before and after the outage show that it was affected.
      const wasBusy = (use: Use): boolean => use.kind !== "calls" || use.isRegular || observer.activity.hasReturned(use, healedMs);
      return toOutcome(
        uses.map((use) => ({ client: use.client, hadEffect: wasBusy(use) })),
        "no call needed the cluster",
      );
    },
  };
}
