import { type ClientId, formatService, RETURN_MS, toClientKey, toFaultId } from "../findings/index.ts";
import { type ClientFault, isServiceInstance } from "../table/index.ts";
import { type FaultOutcome, toOutcome } from "./attacks.ts";
import type { LongAttack } from "./long-attacks.ts";
import { countReplicasMax, type Stage, Targets, waitFor } from "./stage.ts";

// Defines the attacks that leave the masters running. Each is a script of faults from the table of client faults, and is played for
// all of its clients at the same time.

/** An injector holds 100 faults, and a script sets two at a time. Further clients meet the next attack. */
const CLIENTS_MAX = 40;
/** A watch lags for this long before it ends, so that there are events to miss. */
const LAG_MS = 2_000;
/** A new watch that is still open after this time was not refused. */
const ACCEPTED_MS = 1_500;
/** A client's reaction is observed for this long before the next fault can confuse it. */
const REACTION_MS = 3_000;
const NEXT_WRITE_MS_MAX = 10_000;
const TYPICAL_MS = 12_000;
const OVERLOAD_MS = 4_000;
/** Longer leases are left alone. Revoking them would be quicker, but a client's own timer could not protect it against that. */
const LEASE_SECONDS_MAX = 60;
const LEASE_END_MS_MAX = 90_000;
/** Only a late release shows that a former holder worked on, so the run waits this long for one. */
const RELEASE_MS_MAX = 60_000;

/** One client during one attack. */
interface Scene {
  readonly stage: Stage;
  readonly client: ClientId;
  readonly startMs: number;
}

export interface ClientScript {
  findClients(stage: Stage): readonly ClientId[];
  /** Resolves to false if the script has seen that it missed its aim. */
  play(scene: Scene): Promise<unknown>;
  /** This waits for evidence that comes after the fault's end. */
  observeAfterwards?(scene: Scene): Promise<unknown>;
  /** The script has had its effect only if the journals show that one of these faults hit the client. */
  readonly provenBy: readonly ClientFault["kind"][];
  readonly whyNot: string;
  /** The script is played for one replica of each service at a time, so that the others can take over. */
  readonly sparesRivals?: true;
}

export function createClientAttack(stage: Stage, script: ClientScript): LongAttack {
  const { findClients, play, observeAfterwards, provenBy, whyNot, sparesRivals } = script;
  // A caller whose authentication has failed has no user name, so no fault can aim at it.
  const listClients = () =>
    [...new Map(findClients(stage).map((client) => [toClientKey(client), client])).values()].filter(({ user }) => user !== "");
  const targets = new Targets(listClients, toClientKey);
  let results: FaultOutcome["targets"] = [];
  let startMs = 0;
  return {
    roundsMax: sparesRivals ? countReplicasMax(stage.services.processes) : 1,
    typicalMs: TYPICAL_MS,
    findTargets: () => targets.state,
    undo: targets.undo,
    perform: async () => {
      const clients = targets.take((candidates) =>
        (sparesRivals ? keepOneReplicaEach(stage, candidates) : candidates).slice(0, CLIENTS_MAX),
      );
      startMs = stage.nowMs();
      results = await Promise.all(
        clients.map(async (client) => ({ client, hadEffect: (await play({ stage, client, startMs })) !== false })),
      );
      return [];
    },
    conclude: async () => {
      // The last hits may not have been read from the journals yet.
      await waitFor(stage, 0);
      await Promise.all(results.map(({ client }) => observeAfterwards?.({ stage, client, startMs })));
      const wasHit = (client: ClientId): boolean => provenBy.some((kind) => stage.observer.wasHit(kind, client, startMs));
      const missed = results.find(({ hadEffect }) => !hadEffect);
      const hits = results.map(({ client, hadEffect }) => ({ client, hadEffect: hadEffect && wasHit(client) }));
      return { ...toOutcome(hits, whyNot), miss: missed && `it missed its aim at ${formatService(missed.client.user)}` };
    },
  };
}

function keepOneReplicaEach({ services: { processes } }: Stage, clients: readonly ClientId[]): readonly ClientId[] {
  const serviceOf = ({ user }: ClientId): string => processes.find(({ instance }) => instance === user)?.service ?? user;
  return clients.filter((client) => clients.find((first) => serviceOf(first) === serviceOf(client))?.user === client.user);
}

async function withFault<T>(
  { stage, client }: Scene,
  fault: Omit<ClientFault, keyof ClientId>,
  during?: () => Promise<T>,
): Promise<T | undefined> {
  const [id, { side, user }] = [toFaultId(fault.kind, client), client];
  try {
    await stage.setFault(id, { ...fault, side, user, ...(isServiceInstance(user) && { instance: user }) });
    return await during?.();
  } finally {
    await stage.endFault(id);
  }
}

const findUses = (stage: Stage, kind: "watch" | "calls") => stage.observer.activity.uses(stage.nowMs()).filter((use) => use.kind === kind);
const findWatchers = (stage: Stage): readonly ClientId[] => findUses(stage, "watch").map(({ client }) => client);
const findShortLeases = (stage: Stage) =>
  stage.observer.heldLeases(stage.nowMs()).filter(({ ttlSeconds }) => ttlSeconds <= LEASE_SECONDS_MAX);

/** Call this before the client's watches are ended. The function that it returns waits until as many have been accepted again. */
function expectNewWatches({ stage, client }: Scene): () => Promise<void> {
  const listWatches = () => stage.observer.activity.watchesOf(client);
  const oldWatches = new Set(listWatches());
  const countNew = (): number =>
    listWatches().filter((watch) => !oldWatches.has(watch) && stage.nowMs() - watch.atMs >= ACCEPTED_MS).length;
  return () =>
    stage.waitUntil(
      () => countNew() >= oldWatches.size,
      RETURN_MS,
      () => "the watches to be opened again",
    );
}

/** Nothing is really deleted, so the history still shows what the client missed. */
export const COMPACTION: ClientScript = {
  provenBy: ["watch-expire"],
  whyNot: "no revision was refused",
  findClients: findWatchers,
  play: (scene) =>
    withFault(scene, { kind: "watch-silent" }, async () => {
      const { stage, client } = scene;
      await waitFor(stage, LAG_MS);
      const waitForWatches = expectNewWatches(scene);
      await withFault(scene, { kind: "watch-expire", revision: await stage.readRevision() }, async () => {
        await stage.endFault(toFaultId("watch-silent", client));
        await waitForWatches();
      });
    }),
};

/** The second watch ends after its creation was confirmed, but before it has caught up. */
export const WATCH_DROP: ClientScript = {
  provenBy: ["watch-reset", "watch-end"],
  whyNot: "no watch was open",
  findClients: findWatchers,
  play: async (scene) => {
    let waitForWatches = expectNewWatches(scene);
    const dropWatches = (): Promise<void> => {
      waitForWatches = expectNewWatches(scene);
      return withFault(scene, { kind: scene.client.side === "api" ? "watch-reset" : "watch-end" });
    };
    await withFault(scene, { kind: "watch-silent" }, async () => {
      await waitFor(scene.stage, LAG_MS);
      await dropWatches();
      await waitForWatches();
      await dropWatches();
    });
    await waitForWatches();
  },
};

export const LEASE_LOSS: ClientScript = {
  provenBy: ["renewals-withheld"],
  whyNot: "no lease ended for lack of a renewal",
  sparesRivals: true,
  findClients: (stage) => findShortLeases(stage).map(({ client }) => client),
  play: (scene) =>
    withFault(scene, { kind: "renewals-withheld" }, async () => {
      const { stage, client } = scene;
      const listIds = () =>
        findShortLeases(stage)
          .filter((lease) => toClientKey(lease.client) === toClientKey(client))
          .map(({ id }) => id);
      const ids = new Set(listIds());
      await stage.waitUntil(
        () => !listIds().some((id) => ids.has(id)),
        LEASE_END_MS_MAX,
        () => "a lease to expire",
      );
      const hasLostLease = listIds().filter((id) => ids.has(id)).length < ids.size;
      if (hasLostLease) await waitFor(stage, REACTION_MS);
      return hasLostLease;
    }),
  observeAfterwards: ({ stage, client }) =>
    stage.waitUntil(
      () => !stage.observer.mayStillWorkUnderLostLock(client),
      RELEASE_MS_MAX,
      () => `${formatService(client.user)} to release the lock that it has lost`,
    ),
};

export const LOST_RESPONSE: ClientScript = {
  provenBy: ["write-timeout"],
  whyNot: "no write was stored",
  findClients: (stage) => stage.observer.activity.writers(stage.nowMs()),
  play: async (scene) => {
    const { stage, client, startMs } = scene;
    const isHit = (): boolean => stage.observer.wasHit("write-timeout", client, startMs);
    await withFault(scene, { kind: "write-timeout", times: 1 }, () => stage.waitUntil(isHit, NEXT_WRITE_MS_MAX, () => "the next write"));
    await waitFor(stage, REACTION_MS);
  },
};

export const OVERLOAD: ClientScript = {
  provenBy: ["write-throttle", "read-error"],
  whyNot: "no call was refused",
  findClients: (stage) => findUses(stage, "calls").map(({ client }) => client),
  play: (scene) =>
    withFault(scene, { kind: "write-throttle" }, () => withFault(scene, { kind: "read-error" }, () => waitFor(scene.stage, OVERLOAD_MS))),
};
