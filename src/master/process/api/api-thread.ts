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
 * The thread of a master in which the API and the loops run. The store has the main thread to itself: reading a large object may take a second,
 * and heartbeats, other clients' writes and watches must not wait for that.
 */
interface Given {
  readonly args: ApiArguments;
  /** To the store. */
  readonly store: MessagePort;
  /** The memory that the connections of both threads use. */
  readonly totals: SharedArrayBuffer;
}

const { args, store, totals } = workerData as Given;
getMemoryBudget().shareWith(new ThreadTotals("api", totals));
const orders = parentPort as MessagePort;
const tell = (news: ApiThreadEvent): void => orders.postMessage(news);

/** Written by the main thread, with the master's other lines. */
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

/** The links of the store's member, as its thread last reported them. */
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
/** The store's thread serves `status` even while this one is busy, so it keeps a copy of the faults, which is refreshed this often. */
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
  // Only the API can resolve the target, and it may not have received `begin` yet.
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
  // An API that could not start has been reported, and has nothing to stop.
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
