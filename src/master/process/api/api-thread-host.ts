import { MessageChannel, type MessagePort, type Worker } from "node:worker_threads";
import { connectedMajority, mastersDown, startThread } from "../../../cluster/processes/index.ts";
import type { InjectorResponse } from "../../../faults/injector/index.ts";
import type { FaultView } from "../../../faults/table/index.ts";
import type { Log } from "../../../lib/host/index.ts";
import { usableMemoryBytes } from "../../../lib/host/process/index.ts";
import { getMemoryBudget, ThreadTotals } from "../../../lib/wire/socket/index.ts";
import { AbsentPeers, type StoreMember } from "../../../store/etcd/member/index.ts";
import { type RpcMethod, statusOf } from "../../../store/etcd/rpc/index.ts";
import { serveThread } from "../../../store/etcd/thread/index.ts";
import type { ApiInjector } from "../../faults/index.ts";
import type { ApiArguments, ApiThreadCommand, ApiThreadEvent, LinkState } from "./api-messages.ts";

// A master runs its store member on the main thread and its Kubernetes API server on a worker thread. This is the main
// thread's side: it starts the worker, serves the store's RPCs to it over a MessagePort, and relays commands and
// events. A command that expects a response carries a `serial` number, which the response repeats.

export interface ApiThreadOptions {
  readonly args: ApiArguments;
  readonly log: Log;
  /** Called when the thread has loaded its code. */
  readonly onLoaded: () => void;
  /** Called when the thread has failed irrecoverably. */
  readonly onFatal: (error: unknown) => void;
}
/** The store member and the RPC methods that are served to the API thread. */
export interface StoreServices {
  readonly member: StoreMember;
  readonly methods: readonly RpcMethod[];
  readonly nowMs: () => number;
}
export interface RunningApi {
  /** Resolves when the API serves requests. */
  readonly ready: Promise<void>;
}
/** The response to the "clients" command, which sets, ends or lists the faults that are injected into the requests of API clients. */
type InjectorResponseEvent = Extract<ApiThreadEvent, { readonly kind: "clients" }>;
/** The response to the "keys" command, which reloads the keys and certificates. If that failed, `problem` is the error message. */
type KeyReloadResponseEvent = Extract<ApiThreadEvent, { readonly kind: "keys" }>;

/** How long shutdown waits for requests, watches and controllers to finish. */
const STOP_TIMEOUT_MS = 500;

/** The main thread's handle on the API thread, which loads its code while the store opens. */
export interface ApiThread {
  /** Injects faults into the requests of the API server's clients, for testing. */
  readonly injector: ApiInjector;
  /**
   * Connects the thread to the store and starts the API server. Resolves when the server listens, and rejects if it cannot.
   *
   * If `startSignal` is given, this method resolves immediately instead. The API server then starts once `startSignal` resolves,
   * and a failure is reported to `onFatal`.
   */
  startServer(store: StoreServices, startSignal?: Promise<void>): Promise<RunningApi>;
  /** Resolves when the API uses the keys and certificates that are currently in the data directory. */
  reloadKeys(): Promise<void>;
  /**
   * Returns the file descriptor of the listening socket for the API address that all masters share (the "front" address), or
   * undefined if this master has not bound it.
   */
  frontFd(): number | undefined;
  reportUnready(): void;
  /** Resolves when the API has finished its requests and released its Leases. It has no time limit. */
  drain(): Promise<void>;
  stop(): Promise<void>;
}

function startWorker(args: ApiArguments, storePort: MessagePort): Worker {
  // The watch cache lives on this heap, which V8 would otherwise limit to 2 or 4 GB regardless of the memory of the machine or container.
  const resourceLimits = { maxOldGenerationSizeMb: Math.floor(usableMemoryBytes() / 1024 ** 2) };
  // Both threads count their connection buffers in shared memory, so that they share one memory budget. Each thread has its own counter.
  const currentThreadName = "store";
  const memoryCounters = new ThreadTotals(currentThreadName);
  getMemoryBudget().shareWith(memoryCounters);
  const workerData = { args, store: storePort, totals: memoryCounters.buffer };
  return startThread("api-thread", { workerData, transferList: [storePort], resourceLimits });
}

export function startApiThread({ args, log, onLoaded, onFatal }: ApiThreadOptions): ApiThread {
  const { port1: mainPort, port2: workerPort } = new MessageChannel();
  const worker = startWorker(args, workerPort);
  const sendCommand = (message: ApiThreadCommand): void => worker.postMessage(message);
  const [listening, ready, drained, stopped] = [deferred(), deferred(), deferred(), deferred()];
  let { frontFd } = args;
  let isStopping = false;
  let reportVersion = (): void => {};
  const injector = new InjectorProxy(sendCommand);
  const keyReloader = new KeyReloader(sendCommand);
  const eventHandlers: { readonly [K in ApiThreadEvent["kind"]]: (event: Extract<ApiThreadEvent, { readonly kind: K }>) => void } = {
    loaded: onLoaded,
    listening: () => listening.resolve(),
    ready: () => ready.resolve(),
    drained: () => drained.resolve(),
    stopped: () => stopped.resolve(),
    versionWanted: () => reportVersion(),
    failed: ({ message }) => listening.reject(new Error(message)),
    // The thread has bound or closed the socket of the shared API address.
    front: ({ fd }) => {
      frontFd = fd;
    },
    clients: (response: InjectorResponseEvent) => injector.handleResponse(response),
    keys: (response: KeyReloadResponseEvent) => keyReloader.handleResponse(response),
    // The list of the currently injected faults.
    faults: ({ faults }) => injector.updateFaults(faults),
    log: ({ level, message, fields }) => log[level](message, fields),
  };
  worker.on("message", (message: ApiThreadEvent) => eventHandlers[message.kind](message as never));
  worker.on("error", onFatal);
  worker.on("exit", () => {
    stopped.resolve();
    if (!isStopping) listening.reject(new Error("the API thread exited before it started listening"));
  });
  // Avoid an unhandled rejection if the thread exits before `startServer` awaits this promise.
  listening.promise.catch(() => {});
  const subscriptions: { stop(): void }[] = [];
  const listen = async ({ member, methods, nowMs }: StoreServices): Promise<void> => {
    // Calls run as root: the API server does its own authorization, and must keep working after `etcdctl auth enable`.
    serveThread({ port: mainPort, methods, nowMs, statusOf, user: "root" });
    reportVersion = () => sendCommand({ kind: "version", isUpgradeFinished: member.versions.cluster >= member.versions.newest });
    // Tell the thread that the store is ready, and which gRPC method paths it serves.
    sendCommand({ kind: "begin", paths: methods.map((m) => m.path), ...readLinkState(member, []) });
    subscriptions.push(...forwardMemberState(member, sendCommand));
    await listening.promise;
  };
  return {
    injector,
    startServer: async (services, startSignal) => {
      if (startSignal === undefined) await listen(services);
      else startSignal.then(() => (isStopping ? undefined : listen(services))).catch(onFatal);
      return { ready: ready.promise };
    },
    reloadKeys: () => keyReloader.request(),
    frontFd: () => frontFd,
    reportUnready: () => sendCommand({ kind: "reportUnready" }),
    drain: () => {
      isStopping = true;
      sendCommand({ kind: "drain" });
      return drained.promise;
    },
    stop: async () => {
      isStopping = true;
      for (const subscription of subscriptions.splice(0)) subscription.stop();
      sendCommand({ kind: "stop" });
      // Requests that are still pending after the timeout are cut off, so that the store can be closed in time.
      const stopTimer = setTimeout(stopped.resolve, STOP_TIMEOUT_MS);
      await stopped.promise;
      clearTimeout(stopTimer);
      mainPort.close();
      await worker.terminate();
    },
  };
}

/**
 * Returns the state of the member's peer connections ("links"), and its Raft role. `down` names the masters that the leader
 * cannot reach either. `connected` names this master and those to which it has a connection, but is empty unless they form a majority.
 */
const readLinkState = (member: StoreMember, down: readonly string[]): LinkState => ({
  down,
  connected: connectedMajority(member),
  isLearner: member.isLearner,
});

/** Sends the member's health to the API thread now, and later every change of its health, peer connections or Raft role. */
function forwardMemberState(member: StoreMember, sendCommand: (message: ApiThreadCommand) => void): readonly { stop(): void }[] {
  let { isLearner } = member;
  // The API thread stores each update. If `lost` is true, it also calls the listeners that have subscribed to lost peer connections.
  const reportLinks = ({ lost }: { readonly lost: boolean }): void =>
    sendCommand({ kind: "links", ...readLinkState(member, mastersDown(member, absent)), lost });
  const absent = new AbsentPeers(member, () => reportLinks({ lost: true }));
  const reportRole = (): void => {
    if (isLearner === member.isLearner) return;
    isLearner = member.isLearner;
    // The same listeners must also be called when the member changes between learner and voter.
    reportLinks({ lost: true });
  };
  // `sickness` is the reason why the member is unhealthy, or undefined if it is healthy.
  const reportHealth = (): void => {
    const { sickness, isSlow, suspicion } = member.health;
    sendCommand({ kind: "health", sickness, isSlow, suspicion });
  };
  reportHealth();
  return [
    absent,
    member.onLink(() => reportLinks({ lost: false })),
    member.observe(reportRole),
    member.health.onChange(reportHealth),
    member.health.onSlownessChange(reportHealth),
  ];
}

/** Forwards requests to the API thread's fault injector, and caches the faults that the thread reports. */
class InjectorProxy implements ApiInjector {
  readonly #sendCommand: (message: ApiThreadCommand) => void;
  readonly #pending = new Map<number, (response: InjectorResponse | { readonly refused: string }) => void>();
  #lastSerial = 0;
  #faults: readonly FaultView[] = [];
  #reportedAtMs = 0;

  constructor(sendCommand: (message: ApiThreadCommand) => void) {
    this.#sendCommand = sendCommand;
  }
  /** Sends a request to the injector, and resolves with its response. */
  ask: ApiInjector["ask"] = (request) =>
    new Promise((resolve, reject) => {
      this.#lastSerial++;
      this.#pending.set(this.#lastSerial, (response) => ("refused" in response ? reject(new Error(response.refused)) : resolve(response)));
      this.#sendCommand({ kind: "clients", serial: this.#lastSerial, request });
    });
  /** Returns the last reported faults, with their remaining durations reduced by the age of the report. */
  faults(): readonly FaultView[] {
    const ageMs = Math.round(performance.now() - this.#reportedAtMs);
    return this.#faults.map((fault) => (fault.leftMs === undefined ? fault : { ...fault, leftMs: Math.max(0, fault.leftMs - ageMs) }));
  }
  handleResponse({ serial, answer }: InjectorResponseEvent): void {
    this.#pending.get(serial)?.(answer);
    this.#pending.delete(serial);
  }
  updateFaults(faults: readonly FaultView[]): void {
    this.#faults = faults;
    this.#reportedAtMs = performance.now();
  }
}

/** Makes the API thread reload its keys, and matches its responses to the pending requests. */
class KeyReloader {
  readonly #sendCommand: (message: ApiThreadCommand) => void;
  readonly #pending = new Map<number, Deferred>();
  #lastSerial = 0;

  constructor(sendCommand: (message: ApiThreadCommand) => void) {
    this.#sendCommand = sendCommand;
  }
  request(): Promise<void> {
    const response = deferred();
    this.#lastSerial++;
    this.#pending.set(this.#lastSerial, response);
    this.#sendCommand({ kind: "keys", serial: this.#lastSerial });
    return response.promise;
  }
  handleResponse({ serial, problem }: KeyReloadResponseEvent): void {
    if (problem === undefined) this.#pending.get(serial)?.resolve();
    else this.#pending.get(serial)?.reject(new Error(problem));
    this.#pending.delete(serial);
  }
}

type Deferred = PromiseWithResolvers<void>;
const deferred = (): Deferred => Promise.withResolvers();
