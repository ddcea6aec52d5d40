import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import type { Links } from "../../../cluster/processes/index.ts";
import { handleInjectorRequest, Injector, type InjectorRequest, type InjectorResponse } from "../../../faults/injector/index.ts";
import { startJournalFile } from "../../../faults/journal/index.ts";
import { targetsPath } from "../../../faults/table/index.ts";
import { type Log, type LogFields, type LogLevel, startOrUnwind } from "../../../lib/host/index.ts";
import { replaceNodeLookup } from "../../../lib/host/lookup/index.ts";
import { createNodeClock, createNodeRandom } from "../../../lib/host/node/index.ts";
import { getMemoryBudget, ThreadTotals } from "../../../lib/wire/socket/index.ts";
import type { MemberHealth, Sickness, Suspicion } from "../../../store/etcd/member/index.ts";
import { EtcdStub } from "../../../store/etcd/rpc/stub/index.ts";
import { ThreadCalls } from "../../../store/etcd/thread/index.ts";
import { offsetClock, openSharedCounters } from "../../faults/index.ts";
import { type ServeApiOptions, type ServedApi, serveApi } from "./api.ts";
import type { ApiArguments, ApiThreadCommand, ApiThreadEvent, LinkState } from "./api-messages.ts";

// This is the entry point of the worker thread that runs the API server, controllers and scheduler of a master (a
// control-plane process). The master's member of the etcd-compatible store has the main thread to itself, because
// decoding a large object can take a second and must not delay Raft heartbeats or other clients. The main thread sends
// commands to this thread, which sends events back. Both are defined in api-messages.ts.

interface WorkerData {
  readonly args: ApiArguments;
  /** The channel for RPCs to the store. */
  readonly store: MessagePort;
  /** Shared memory with one counter for each thread, which holds the total memory that the thread's connections use. */
  readonly totals: SharedArrayBuffer;
}

const { args, store, totals } = workerData as WorkerData;
// The connections of both threads share one memory limit. This thread publishes its usage in the counter named "api".
getMemoryBudget().shareWith(new ThreadTotals("api", totals));
const mainThread = parentPort as MessagePort;
const postEvent = (event: ApiThreadEvent): void => mainThread.postMessage(event);

/** Returns a logger that forwards its lines to the main thread, which writes the master's log. */
function createForwardingLog(context: LogFields = {}): Log {
  const logAt = (level: LogLevel) => (message: string, fields?: LogFields) =>
    postEvent({ kind: "log", level, message, fields: { ...context, ...fields } });
  return {
    debug: logAt("debug"),
    info: logAt("info"),
    warn: logAt("warn"),
    error: logAt("error"),
    with: (fields) => createForwardingLog({ ...context, ...fields }),
  };
}

/** The store member's connections to the other masters (its links) and its Raft role, as last reported by the main thread. */
class MirroredLinks implements Links {
  #state: LinkState;
  readonly #lossListeners = new Set<() => void>();

  constructor(state: LinkState) {
    this.#state = state;
  }
  isLearner(): boolean {
    return this.#state.isLearner;
  }
  isDown(master: string): boolean {
    return this.#state.down.includes(master);
  }
  /** Returns this master and those that it is connected to, or an empty list if they are not a majority. */
  connectedMajority(): readonly string[] {
    return this.#state.connected;
  }
  /** Calls the listener when the set of masters that are down changes, and also when the member changes between learner and voter. */
  onLost(listener: () => void): { stop(): void } {
    this.#lossListeners.add(listener);
    return { stop: () => this.#lossListeners.delete(listener) };
  }
  update({ lost, ...state }: Extract<ApiThreadCommand, { readonly kind: "links" }>): void {
    this.#state = state;
    // The main thread sets `lost` if this update reports one of the changes that `onLost` describes.
    if (lost) for (const listener of this.#lossListeners) listener();
  }
}

/** The store member's health, as last reported by the main thread. */
class MirroredHealth implements MemberHealth {
  readonly #changeListeners = new Set<() => void>();
  /** The reason why the member is unhealthy, or undefined if it is healthy. */
  sickness: Sickness | undefined;
  /** True if the member was slow recently, even if it is healthy now. */
  isSlow = false;
  suspicion: Suspicion | undefined;

  onChange(listener: () => void): { stop(): void } {
    this.#changeListeners.add(listener);
    return { stop: () => this.#changeListeners.delete(listener) };
  }
  update({ sickness, isSlow, suspicion }: Extract<ApiThreadCommand, { readonly kind: "health" }>): void {
    this.isSlow = isSlow;
    const hasChanged = sickness !== this.sickness || suspicion?.isCutOff !== this.suspicion?.isCutOff;
    this.suspicion = suspicion;
    if (!hasChanged) return;
    this.sickness = sickness;
    for (const listener of this.#changeListeners) listener();
  }
}

const health = new MirroredHealth();
/**
 * The main thread caches the list of injected faults, so that it can serve `trimast status` while this thread is busy.
 * Changes to the list are batched for this long before they are sent there.
 */
const FAULTS_REPORT_MS = 20;
let faultsReportTimer: NodeJS.Timeout | undefined;
/** Injects faults, such as errors and delays, into the API requests of selected clients (see `trimast fault`). */
const injector = new Injector(createNodeClock(), () => {
  faultsReportTimer ??= setTimeout(reportFaults, FAULTS_REPORT_MS);
});
// During a chaos test, record the API clients' requests in a file, so that they can be checked even if this master is killed.
startJournalFile(injector, "api");

function reportFaults(): void {
  clearTimeout(faultsReportTimer);
  faultsReportTimer = undefined;
  postEvent({ kind: "faults", faults: injector.faults() });
}

/**
 * Passes a request that adds, lists or removes faults to the injector. A fault can apply to several masters, which then count its
 * hits together in a file. The injector is given a function that opens that file.
 */
async function dispatchToInjector(request: InjectorRequest): Promise<InjectorResponse> {
  // A "set" request adds a fault. If its target is a resource name as the user typed it, the name must be resolved first.
  // Other requests, and faults whose target is absent or a URL path, go to the injector unchanged.
  if (request.kind !== "set" || request.fault.target === undefined || targetsPath(request.fault.kind))
    return handleInjectorRequest(injector, request, openSharedCounters);
  // Only the API server can resolve a resource name, so wait for it if it has not started yet.
  const api = await (apiPromise ?? new Promise<ServedApi>((resolve) => apiStartWaiters.push(resolve)));
  await api.ready;
  const target = await api.resourceNamed(request.fault.target, request.fault.name);
  return handleInjectorRequest(injector, { ...request, fault: { ...request.fault, target } }, openSharedCounters);
}

/** Handles a "clients" command, which carries a request for the injector. The response repeats the command's ID (`serial`). */
async function respondToInjectorRequest({ serial, request }: Extract<ApiThreadCommand, { readonly kind: "clients" }>): Promise<void> {
  const answer = await dispatchToInjector(request).catch((error: Error) => ({ refused: error.message }));
  reportFaults();
  postEvent({ kind: "clients", serial, answer });
}

let links: MirroredLinks | undefined;
let apiPromise: Promise<ServedApi> | undefined;
const apiStartWaiters: ((api: Promise<ServedApi>) => void)[] = [];

let receiveVersion: ((isUpgradeFinished: boolean) => void) | undefined;
const isUpgradeFinished = (): Promise<boolean> =>
  new Promise((resolve) => {
    receiveVersion = resolve;
    postEvent({ kind: "versionWanted" });
  });

/** `paths` lists the store's gRPC method paths. Calls to the store identify a method by its index in this list. */
function startApi({ paths, ...state }: Extract<ApiThreadCommand, { readonly kind: "begin" }>): Promise<ServedApi> {
  // The offset is in shared memory, so that `trimast clock` can shift the wall clock while this thread runs.
  const clock = offsetClock(createNodeClock(), args.clockOffsetMs ?? new Float64Array(1));
  links = new MirroredLinks(state);
  const options: ServeApiOptions = {
    ...args,
    health,
    injector,
    links,
    isUpgradeFinished,
    etcd: new EtcdStub(new ThreadCalls({ port: store, paths, nowMs: () => clock.monotonicMs() })),
    host: { clock, log: createForwardingLog(), random: createNodeRandom() },
    // The "front" is the API address that all masters share. `fd` is its listening socket, or undefined once that is closed.
    onFrontSocketChanged: (fd) => postEvent({ kind: "front", fd }),
  };
  return startOrUnwind((disposers) => serveApi(options, disposers));
}

const reportFailure = (error: unknown): void =>
  postEvent({ kind: "failed", message: error instanceof Error ? error.message : String(error) });

/** Reloads the API server's keys and certificates, and responds with a "keys" event, which has a `problem` on failure. */
async function reloadKeys(requestId: number): Promise<void> {
  try {
    (await apiPromise)?.reloadKeys();
    postEvent({ kind: "keys", serial: requestId });
  } catch (error) {
    postEvent({ kind: "keys", serial: requestId, problem: (error as Error).message });
  }
}

async function drain(): Promise<void> {
  // An error of a part that stops here is reported by the stop that follows.
  await apiPromise?.then((api) => api.drain()).catch(() => {});
  postEvent({ kind: "drained" });
}

async function stop(): Promise<void> {
  // If the API server failed to start, the failure was already reported and there is nothing to stop.
  const api = await apiPromise?.catch(() => undefined);
  await api?.stop();
  postEvent({ kind: "stopped" });
}

mainThread.on("message", (command: ApiThreadCommand) => {
  switch (command.kind) {
    // The store is ready for calls, so the API server can start.
    case "begin":
      apiPromise = startApi(command);
      for (const resolve of apiStartWaiters.splice(0)) resolve(apiPromise);
      apiPromise.then((api) => {
        postEvent({ kind: "listening" });
        return api.ready.then(() => postEvent({ kind: "ready" }));
      }, reportFailure);
      return;
    // The next two commands report changes in the store member's connections and health.
    case "links":
      return links?.update(command);
    case "health":
      return health.update(command);
    // The "clients" command adds, lists or removes the faults that are injected into clients' requests.
    case "clients":
      return void respondToInjectorRequest(command);
    case "keys":
      return void reloadKeys(command.serial);
    case "version":
      return receiveVersion?.(command.isUpgradeFinished);
    case "reportUnready":
      return void apiPromise?.then((api) => api.reportUnready()).catch(() => {});
    case "drain":
      return void drain();
    case "stop":
      return void stop();
  }
});
replaceNodeLookup();
postEvent({ kind: "loaded" });
