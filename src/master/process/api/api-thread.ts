import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import type { Links } from "../../../cluster/processes/index.js";
import { handleInjectorRequest, Injector, type InjectorRequest, type InjectorResponse } from "../../../faults/injector/index.js";
import { startJournalFile } from "../../../faults/journal/index.js";
import { targetsPath } from "../../../faults/table/index.js";
import { type Log, type LogFields, type LogLevel, startOrUnwind } from "../../../lib/host/index.js";
import { createNodeClock, createNodeRandom } from "../../../lib/host/node/index.js";
import { getMemoryBudget, ThreadTotals } from "../../../lib/wire/socket/index.js";
import type { MemberHealth, Sickness } from "../../../store/etcd/member/index.js";
import { EtcdStub } from "../../../store/etcd/rpc/stub/index.js";
import { ThreadCalls } from "../../../store/etcd/thread/index.js";
import { offsetClock, openSharedCounters } from "../../faults/index.js";
import { type ServeApiOptions, type ServedApi, serveApi } from "./api.js";
import type { ApiArguments, ApiThreadCommand, ApiThreadEvent, LinkState } from "./api-messages.js";

/**
 * This is the entry point of the worker thread that runs a master's API server, controllers and scheduler. The store
 * keeps the main thread to itself, because decoding a large object can take a second and must not delay Raft heartbeats
 * or other clients. The two threads communicate through the messages in api-messages.ts.
 */
interface WorkerData {
  readonly args: ApiArguments;
  /** The channel for RPCs to the store. */
  readonly store: MessagePort;
  /** Shared counters of the memory used by the connections of both threads. */
  readonly totals: SharedArrayBuffer;
}

const { args, store, totals } = workerData as WorkerData;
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

/** The store member's peer connections, as last reported by the main thread. */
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
  connectedMajority(): readonly string[] {
    return this.#state.connected;
  }
  onLost(listener: () => void): { stop(): void } {
    this.#lossListeners.add(listener);
    return { stop: () => this.#lossListeners.delete(listener) };
  }
  update({ lost, ...state }: Extract<ApiThreadCommand, { readonly kind: "links" }>): void {
    this.#state = state;
    // `lost` is true if a peer connection was just closed, or the member's role has changed.
    if (lost) for (const listener of this.#lossListeners) listener();
  }
}

/** The health of the store's member, as its thread last reported it. */
class MirroredHealth implements MemberHealth {
  readonly #observers = new Set<() => void>();
  /** The reason why the member is unhealthy, or undefined if it is healthy. */
  sickness: Sickness | undefined;
  isSlow = false;

  onChange(listener: () => void): { stop(): void } {
    this.#observers.add(listener);
    return { stop: () => this.#observers.delete(listener) };
  }
  update({ sickness, isSlow }: Extract<ApiThreadCommand, { readonly kind: "health" }>): void {
    this.isSlow = isSlow;
    if (sickness === this.sickness) return;
    this.sickness = sickness;
    for (const listener of this.#observers) listener();
  }
}

const health = new MirroredHealth();
/**
 * The main thread caches the list of injected faults, so that it can serve `status` while this thread is busy. Changes
 * are batched for this long.
 */
const FAULTS_REPORT_MS = 20;
let faultsReportTimer: NodeJS.Timeout | undefined;
const injector = new Injector(createNodeClock(), () => {
  faultsReportTimer ??= setTimeout(reportFaults, FAULTS_REPORT_MS);
});
startJournalFile(injector, "api");
function reportFaults(): void {
  clearTimeout(faultsReportTimer);
  faultsReportTimer = undefined;
  postEvent({ kind: "faults", faults: injector.faults() });
}

async function dispatchToInjector(request: InjectorRequest): Promise<InjectorResponse> {
  // Only a new fault that targets a resource needs its target resolved. `targetsPath` is true if the target is a URL path.
  if (request.kind !== "set" || request.fault.target === undefined || targetsPath(request.fault.kind))
    return handleInjectorRequest(injector, request, openSharedCounters);
  // Only the API server can resolve a resource name, so wait for it if it has not started yet.
  const api = await (apiPromise ?? new Promise<ServedApi>((resolve) => waitingForBegin.push(resolve)));
  await api.ready;
  const target = await api.resourceNamed(request.fault.target, request.fault.name);
  return handleInjectorRequest(injector, { ...request, fault: { ...request.fault, target } }, openSharedCounters);
}
async function respondToInjectorRequest({ serial, request }: Extract<ApiThreadCommand, { readonly kind: "clients" }>): Promise<void> {
  const answer = await dispatchToInjector(request).catch((error: Error) => ({ refused: error.message }));
  reportFaults();
  postEvent({ kind: "clients", serial, answer });
}

let links: MirroredLinks | undefined;
let apiPromise: Promise<ServedApi> | undefined;
const waitingForBegin: ((api: Promise<ServedApi>) => void)[] = [];

function startApi({ paths, ...state }: Extract<ApiThreadCommand, { readonly kind: "begin" }>): Promise<ServedApi> {
  const clock = offsetClock(createNodeClock(), args.clockOffsetMs ?? new Float64Array(1));
  links = new MirroredLinks(state);
  const options: ServeApiOptions = {
    ...args,
    health,
    injector,
    links,
    etcd: new EtcdStub(new ThreadCalls({ port: store, paths, nowMs: () => clock.monotonicMs() })),
    host: { clock, log: createForwardingLog(), random: createNodeRandom() },
    // The "front" is the API address that all masters share.
    onFrontSocketChanged: (fd) => postEvent({ kind: "front", fd }),
  };
  return startOrUnwind((disposers) => serveApi(options, disposers));
}

const reportFailure = (error: unknown): void =>
  postEvent({ kind: "failed", message: error instanceof Error ? error.message : String(error) });

async function reloadKeys(serial: number): Promise<void> {
  try {
    (await apiPromise)?.reloadKeys();
    postEvent({ kind: "keys", serial });
  } catch (error) {
    postEvent({ kind: "keys", serial, problem: (error as Error).message });
  }
}

async function stop(): Promise<void> {
  // If the API server failed to start, the failure was already reported and there is nothing to stop.
  const api = await apiPromise?.catch(() => undefined);
  await api?.stop();
  postEvent({ kind: "stopped" });
}

mainThread.on("message", (command: ApiThreadCommand) => {
  switch (command.kind) {
    case "begin":
      apiPromise = startApi(command);
      for (const resolve of waitingForBegin.splice(0)) resolve(apiPromise);
      apiPromise.then((api) => {
        postEvent({ kind: "listening" });
        return api.ready.then(() => postEvent({ kind: "ready" }));
      }, reportFailure);
      return;
    case "links":
      return links?.update(command);
    case "health":
      return health.update(command);
    // This is a request to inject faults into clients' requests, or to list or end such faults.
    case "clients":
      return void respondToInjectorRequest(command);
    case "keys":
      return void reloadKeys(command.serial);
    case "stop":
      return void stop();
  }
});
postEvent({ kind: "loaded" });
