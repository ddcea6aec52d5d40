// Code that handles every kind of fault, and code that reaches into a master's injector.
import { MasterFaults } from "trimast";
import { type ClientView, type FaultKind, type FaultOptions, startCluster, type TestCluster, withCluster } from "trimast/testing";

// 0.6.0 wins: the kinds of fault are a set that grows, so a table of all of them needs new rows. The rest of this file still compiles.
const IS_OF_WATCHES: Record<FaultKind, boolean> = {
  kill: false,
  "kill-leader": false,
  "write-timeout": false,
  "write-cut": false,
  "write-error": false,
  "write-throttle": false,
  "write-conflict": false,
  "echo-late": false,
  "watch-late": true,
  "watch-silent": true,
  "watch-end": true,
  "watch-reset": true,
  "watch-expire": true,
  "watch-gone": true,
  "watch-fragments": true,
  "stale-list": false,
  "renewals-withheld": false,
  "lease-end": false,
  "no-leader": false,
};

export const hitsWatches = (options: FaultOptions): boolean => IS_OF_WATCHES[options.kind];
export const hasWatchFault = (client: ClientView): boolean => client.faults.some(({ kind }) => IS_OF_WATCHES[kind]);
export const anyWatchFault = (cluster: TestCluster): boolean => cluster.clients().clients.some(hasWatchFault);
export const logged = (cluster: TestCluster, log: FaultOptions[]): TestCluster => ({
  ...cluster,
  fault: (options) => {
    log.push(options);
    return cluster.fault(options);
  },
  clients: () => ({ ...cluster.clients(), unknown: [] }),
});

export const firstHitsWatches = (...call: Parameters<TestCluster["fault"]>): boolean => IS_OF_WATCHES[call[0].kind];

type Started = Awaited<ReturnType<typeof startCluster>>;
export const kindOfStarted = (options: Parameters<Started["fault"]>[0]): FaultKind => options.kind;
export const kindOfLent = (options: Parameters<Parameters<Parameters<typeof withCluster>[1]>[0]["fault"]>[0]): FaultKind => options.kind;

let started = await startCluster();
const { fault } = started;
started.fault = (options) => (hitsWatches(options) ? Promise.reject(new Error("not here")) : fault(options));
started = logged(started, []);
export const hasAny: boolean = await withCluster({}, async (cluster) => anyWatchFault(logged(cluster, [])) || anyWatchFault(started));

const { store } = new MasterFaults().clients;
const armed = store.set({ kind: "write-error", side: "store", user: "operator" });
armed.hits = armed.skipped;
export const isOfWatches: boolean = IS_OF_WATCHES[armed.fault.kind];
export const isFaults = (value: unknown): value is MasterFaults => value instanceof MasterFaults;
