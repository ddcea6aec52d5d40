import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import type { Links } from "../../../cluster/processes/index.js";
import { handleInjectorRequest, Injector, type InjectorAnswer, type InjectorRequest } from "../../../faults/injector/index.js";
import { startJournalFile } from "../../../faults/journal/index.js";
import { targetsPath } from "../../../faults/table/index.js";
import { type Log, type LogFields, type LogLevel, startOrUnwind } from "../../../lib/host/index.js";
import { createNodeClock, createNodeRandom } from "../../../lib/host/node/index.js";
import { getMemoryBudget, ThreadTotals } from "../../../lib/wire/socket/index.js";
import type { MemberHealth, Sickness } from "../../../store/etcd/member/index.js";
import { EtcdStub } from "../../../store/etcd/rpc/stub/index.js";
import { ThreadCalls } from "../../../store/etcd/thread/index.js";
import { offsetClock, openTally } from "../../faults/index.js";
import { type ServeApiOptions, type ServedApi, serveApi } from "./api.js";
import type { ApiArguments, ApiThreadCommand, ApiThreadEvent, LinkState } from "./api-messages.js";

/**
 * This is the entry point of the worker thread that runs a master's API server, controllers and scheduler. The store
 * keeps the main thread to itself, because decoding a large object can take a second and must not delay Raft heartbeats
 * or other clients. The two threads communicate through the messages in api-messages.ts.
 */
interface Given {
  readonly args: ApiArguments;
  /** The channel for RPCs to the store. */
  readonly store: MessagePort;
  /** Shared counters of the memory used by the connections of both threads. */
  readonly totals: SharedArrayBuffer;
}

const { args, store, totals } = workerData as Given;
getMemoryBudget().shareWith(new ThreadTotals("api", totals));
const orders = parentPort as MessagePort;
const tell = (news: ApiThreadEvent): void => orders.postMessage(news);

/** Returns a logger that forwards its lines to the main thread, which writes the master's log. */
function forwardedLog(context: LogFields = {}): Log {
  const at = (level: LogLevel) => (message: string, fields?: LogFields) =>
    tell({ kind: "log", level, message, fields: { ...context, ...fields } });
  return {
    debug: at("debug"),
    info: at("info"),
    warn: at("warn"),
    error: at("error"),
    with: (fields) => forwardedLog({ ...context, ...fields }),
  };
}

/** The store member's peer connections, as last reported by the main thread. */
class MirroredLinks implements Links {
  #state: LinkState;
  readonly #lost = new Set<() => void>();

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
  onLost(run: () => void): { stop(): void } {
    this.#lost.add(run);
    return { stop: () => this.#lost.delete(run) };
  }
  changed({ lost, ...state }: Extract<ApiThreadCommand, { readonly kind: "links" }>): void {
    this.#state = state;
    if (lost) for (const run of this.#lost) run();
  }
}

/** The health of the store's member, as its thread last reported it. */
class MirroredHealth implements MemberHealth {
  readonly #observers = new Set<() => void>();
  sickness: Sickness | undefined;
  isSlow = false;

  onChange(run: () => void): { stop(): void } {
    this.#observers.add(run);
    return { stop: () => this.#observers.delete(run) };
  }
  changed({ sickness, isSlow }: Extract<ApiThreadCommand, { readonly kind: "health" }>): void {
    this.isSlow = isSlow;
    if (sickness === this.sickness) return;
    this.sickness = sickness;
    for (const run of this.#observers) run();
  }
}

const health = new MirroredHealth();
/**
 * The main thread caches the list of injected faults, so that it can serve `status` while this thread is busy. Changes
 * are batched for this long.
 */
const FAULTS_REPORT_MS = 20;
let faultsReport: NodeJS.Timeout | undefined;
const injector = new Injector(createNodeClock(), () => {
  faultsReport ??= setTimeout(reportFaults, FAULTS_REPORT_MS);
});
startJournalFile(injector, "api");
function reportFaults(): void {
  clearTimeout(faultsReport);
  faultsReport = undefined;
  tell({ kind: "faults", faults: injector.faults() });
}

async function askInjector(request: InjectorRequest): Promise<InjectorAnswer> {
  if (request.kind !== "set" || request.fault.target === undefined || targetsPath(request.fault.kind))
    return handleInjectorRequest(injector, request, openTally);
  // Only the API server can resolve a resource name, so wait for it if it has not started yet.
  const api = await (running ?? new Promise<ServedApi>((resolve) => waitingForBegin.push(resolve)));
  await api.ready;
  const target = await api.resourceNamed(request.fault.target, request.fault.name);
  return handleInjectorRequest(injector, { ...request, fault: { ...request.fault, target } }, openTally);
}
async function answerClients({ serial, request }: Extract<ApiThreadCommand, { readonly kind: "clients" }>): Promise<void> {
  const answer = await askInjector(request).catch((error: Error) => ({ refused: error.message }));
  reportFaults();
  tell({ kind: "clients", serial, answer });
}

let links: MirroredLinks | undefined;
let running: Promise<ServedApi> | undefined;
const waitingForBegin: ((api: Promise<ServedApi>) => void)[] = [];

function begin({ paths, ...state }: Extract<ApiThreadCommand, { readonly kind: "begin" }>): Promise<ServedApi> {
  const clock = offsetClock(createNodeClock(), args.clockOffsetMs ?? new Float64Array(1));
  links = new MirroredLinks(state);
  const options: ServeApiOptions = {
    ...args,
    health,
    injector,
    links,
    etcd: new EtcdStub(new ThreadCalls({ port: store, paths, nowMs: () => clock.monotonicMs() })),
    host: { clock, log: forwardedLog(), random: createNodeRandom() },
    onFrontSocketChanged: (fd) => tell({ kind: "front", fd }),
  };
  return startOrUnwind((disposers) => serveApi(options, disposers));
}

const failed = (error: unknown): void => tell({ kind: "failed", message: error instanceof Error ? error.message : String(error) });

async function reloadKeys(serial: number): Promise<void> {
  try {
    (await running)?.reloadKeys();
    tell({ kind: "keys", serial });
  } catch (error) {
    tell({ kind: "keys", serial, problem: (error as Error).message });
  }
}

async function stop(): Promise<void> {
  // If the API server failed to start, the failure was already reported and there is nothing to stop.
  const api = await running?.catch(() => undefined);
  await api?.stop();
  tell({ kind: "stopped" });
}

orders.on("message", (order: ApiThreadCommand) => {
  switch (order.kind) {
    case "begin":
      running = begin(order);
      for (const resolve of waitingForBegin.splice(0)) resolve(running);
      running.then((api) => {
        tell({ kind: "listening" });
        return api.ready.then(() => tell({ kind: "ready" }));
      }, failed);
      return;
    case "links":
      return links?.changed(order);
    case "health":
      return health.changed(order);
    case "clients":
      return void answerClients(order);
    case "keys":
      return void reloadKeys(order.serial);
    case "stop":
      return void stop();
  }
});
tell({ kind: "loaded" });
