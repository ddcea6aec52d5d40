import { classifyWriteFailure } from "../../lib/host/folders/index.ts";
import { getProcessRef, stateOf } from "../../lib/host/process/index.ts";
import type {
  ControlRoutes,
  InstallationStatus,
  MasterFailure,
  MasterMessage,
  NamesRequest,
  StartRequest,
  StopRequest,
  SupervisorStatus,
} from "../control/index.ts";
import { type ControlServer, controlPost, serveControl } from "../control/index.ts";
import {
  isRemovedMaster,
  readClusterFile,
  signal,
  supervisorSocketPath,
  updateClusterFile,
  updateClusterFileUnlessDiskFull,
  withMaster,
  withoutSupervisor,
} from "../directory/index.ts";
import { LAST_APIS_MS_MAX, LOG_TAIL_LINES, RECORD_MS_MAX, STOP_MS_MAX } from "../limits/index.ts";
import { type ClusterSpec, VERSION } from "../settings/index.ts";
import { hasLiveMasters, openSharedAddresses, type SharedAddresses } from "./addresses.ts";
import { startDetachedSupervisor } from "./detached-supervisor.ts";
import { isListening, MasterRuns, type Run } from "./master-runs.ts";
import { appendToMasterLog } from "./own-log.ts";
import { waitUntilReady } from "./readiness.ts";
import { whyNotInstalled } from "./release.ts";
import { RestartSchedule } from "./restart-schedule.ts";
import { closeSockets, type SharedSockets } from "./shared-sockets.ts";
import { ownProgram, type SpawnOptions, spawnMaster } from "./spawn.ts";

export interface SupervisorOptions {
  readonly dataDir: string;
  readonly cluster: ClusterSpec;
  readonly attached: boolean;
  /** A master that dies is started again. */
  readonly restart: boolean;
  readonly onEvent: (event: SupervisorEvent) => void;
}

export type SupervisorEvent =
  | { readonly kind: "spawned"; readonly name: string; readonly pid: number }
  | { readonly kind: "listening"; readonly name: string }
  | { readonly kind: "leader"; readonly name: string; readonly leader: string; readonly term: number }
  | { readonly kind: "line"; readonly name: string; readonly text: string }
  | { readonly kind: "failed"; readonly name: string; readonly failure: MasterFailure }
  | {
      readonly kind: "exited";
      readonly name: string;
      readonly code: number | null;
      readonly signal: string | null;
      readonly wanted: boolean;
    }
  | { readonly kind: "restarting"; readonly name: string; readonly inMs: number }
  | { readonly kind: "stopping" };

/**
 * Holds the shared sockets, starts masters with them, and follows their state. It runs in a foreground `up`. For a detached cluster it runs
 * in the command that starts the first master, and after `handOver` in a process of its own.
 */
export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #runs = new MasterRuns();
  readonly #restarts = new RestartSchedule({
    start: (name) => this.start([name]),
    onScheduled: (name, inMs) => this.#options.onEvent({ kind: "restarting", name, inMs }),
    onFailure: (name, error) => this.#line(name, `cannot be started: ${error.message}`),
  });
  #control: ControlServer | undefined;
  #addresses: SharedAddresses | undefined;
  #lastStart: Promise<unknown> = Promise.resolve();
  #sharesFront = false;
  #stopping = false;
  #started = 0;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  get running(): readonly string[] {
    return [...this.#runs.keys()].sort();
  }
  pidOf(name: string): number | undefined {
    return this.#runs.get(name)?.process.pid;
  }
  get status(): SupervisorStatus {
    return { version: VERSION, running: this.running, failures: Object.fromEntries(this.#runs.failures) };
  }
  /** From the masters' last reports; "" when there is no leader. */
  get leader(): { readonly name: string; readonly term: number } {
    let best = { name: "", term: 0 };
    for (const run of this.#runs.values()) if (run.leader !== "" && run.term >= best.term) best = { name: run.leader, term: run.term };
    return best;
  }

  /** Once other commands can reach this supervisor, `resize` may change the masters in cluster.json. */
  get cluster(): ClusterSpec {
    const { dataDir, cluster } = this.#options;
    const stored = this.#control === undefined ? undefined : readClusterFile(dataDir);
    return stored === undefined ? cluster : { ...cluster, masters: stored.spec.masters };
  }

  /** Continues with the sockets that an earlier supervisor has bound. */
  adoptSockets(sockets: SharedSockets, dashboardUrl: string | undefined): void {
    this.#addresses = { sockets, dashboardUrl, isFrontInUse: false };
  }

  /** Resolves when the processes of those masters that do not run have been spawned. Concurrent calls take turns. */
  start(names: readonly string[], request: Partial<StartRequest> = {}): Promise<void> {
    const started = this.#lastStart.then(() => this.#startMissing(names, request));
    this.#lastStart = started.catch(() => {});
    return started;
  }

  async #startMissing(names: readonly string[], { spec: cluster = this.cluster, program }: Partial<StartRequest>): Promise<void> {
    const { dataDir, attached } = this.#options;
    // Another command can see a master's process end before this parent gets the exit event.
    await this.#runs.until(() => this.#runs.named(({ entry }) => stateOf(entry) === "gone").length === 0);
    this.#addresses ??= await openSharedAddresses(dataDir, cluster);
    const addresses = this.#addresses;
    this.#sharesFront = addresses.sockets.front !== undefined;
    try {
      // A rolling restart that was under way must not start what a stop has just ended.
      const isMissing = (name: string): boolean => !this.#runs.has(name) && cluster.masters.some((m) => m.name === name);
      const missing = this.#stopping ? [] : this.#members(names).filter(isMissing);
      const joinsFront = this.#sharesFront && hasLiveMasters(dataDir);
      const shared = { dataDir, cluster, attached, addresses, joinsFront };
      for (const name of missing) this.#spawn(name, { ...shared, program: program ?? ownProgram() });
      this.#started = Math.max(this.#started, missing.length);
    } finally {
      this.#closeSocketsIfUnused();
    }
  }

  /** If no master runs, clients must be refused. They would otherwise wait in the socket's backlog. A detached supervisor exits instead. */
  #closeSocketsIfUnused(): void {
    if (this.#options.attached && this.#runs.size === 0) this.#closeSockets();
  }
  #closeSockets(): void {
    closeSockets(this.#addresses?.sockets ?? {});
    this.#addresses = undefined;
  }

  /** Resolves when each child is in cluster.json or has exited. */
  async recorded(): Promise<void> {
    const unrecorded = () => this.#runs.named((run) => !run.isRecorded);
    const timer = setTimeout(() => {
      for (const name of unrecorded()) this.#abort(name, { code: "other", message: `did not load within ${RECORD_MS_MAX} ms` });
    }, RECORD_MS_MAX);
    await this.#runs.until(() => unrecorded().length === 0);
    clearTimeout(timer);
  }

  /**
   * Leaves the sockets to a detached supervisor, once all masters are recorded. Without a shared socket there is nothing to own. If that
   * process does not start, the masters serve nevertheless, and this resolves with the reason.
   */
  async handOver(): Promise<string | undefined> {
    await this.recorded();
    const sockets = this.#addresses?.sockets;
    try {
      if (sockets?.front !== undefined && this.#runs.size > 0) await startDetachedSupervisor(this.#options.dataDir, sockets);
      return undefined;
    } catch (error) {
      return (error as Error).message;
    } finally {
      this.#closeSockets();
    }
  }

  /** The requests that every supervisor takes. */
  get routes(): ControlRoutes {
    return {
      "POST /start": async (body) => {
        const request = body as NamesRequest & Partial<StartRequest>;
        await this.start(this.#known(request.names, request.spec), request);
        // The asking command holds its lock meanwhile. Attached masters need no record to be stopped.
        if (!this.#options.attached) await this.recorded();
      },
      "GET /masters": () => this.status,
    };
  }

  /** Makes a foreground `up` take requests from other processes. */
  async listen(onStop: () => void, moreRoutes: ControlRoutes): Promise<void> {
    const socket = supervisorSocketPath(this.#options.dataDir);
    this.#control = await serveControl(socket, {
      ...this.routes,
      ...moreRoutes,
      "POST /expect": (body) => this.#expect((body as NamesRequest).names),
      "GET /installation": (): InstallationStatus => ({ problem: whyNotInstalled() }),
      "POST /stop": () => {
        setImmediate(onStop);
        return { masters: this.#runs.size };
      },
      "GET /ping": () => ({ pid: process.pid }),
    });
    updateClusterFile(
      this.#options.dataDir,
      (file) => file && { ...file, supervisor: { ...getProcessRef(process.pid), socket, restart: this.#options.restart } },
    );
  }

  /**
   * Resolves when all that were started serve and most know a leader; rejects with why the first one could not start. Once the cluster is
   * usable, it waits only `lastApisMs` for the remaining APIs, and then resolves with the names of their masters.
   */
  ready(timeoutMs: number, lastApisMs = LAST_APIS_MS_MAX): Promise<readonly string[]> {
    const names = this.#options.cluster.masters.map((m) => m.name);
    return waitUntilReady(this.#runs, {
      timeoutMs,
      lastApisMs,
      countMembers: () => this.#members(names).length,
      countStarted: () => (this.#stopping ? 0 : this.#started),
      // Any master answers at a shared socket. Without one, the kubeconfig's address may lead to the first master alone.
      getRequiredMaster: () => (this.#sharesFront ? undefined : names[0]),
    });
  }

  /** All stop at once, without transferring leadership between masters that stop. After a time limit they are killed. */
  async stop(): Promise<number> {
    const runs = [...this.#runs.values()];
    this.#options.onEvent({ kind: "stopping" });
    this.#stopping = true;
    for (const run of runs) {
      run.isExitExpected = true;
      signal(getProcessRef(run.process.pid), "SIGCONT");
      const body: StopRequest = { transfer: false };
      // The control socket of a master that does not hold its lock may be another process's.
      if (run.isRecorded) controlPost(run.process.socket, "/stop", body).catch(() => run.process.kill("SIGTERM"));
      else run.process.kill("SIGTERM");
    }
    const deadline = setTimeout(() => this.killAll(), STOP_MS_MAX);
    await this.#runs.until(() => this.#runs.size === 0);
    clearTimeout(deadline);
    this.#closeSockets();
    await this.#control?.close();
    if (this.#control !== undefined) updateClusterFileUnlessDiskFull(this.#options.dataDir, (file) => file && withoutSupervisor(file));
    return runs.length;
  }

  killAll(): void {
    this.#stopping = true;
    for (const run of this.#runs.values()) run.process.kill("SIGKILL");
  }

  kill(name: string, how: NodeJS.Signals): void {
    const run = this.#runs.get(name);
    if (!run) return;
    run.isExitExpected = true;
    run.process.kill(how);
  }

  /** Daemons go on without this process. */
  release(): void {
    for (const run of this.#runs.values()) run.process.release();
    this.#closeSockets();
  }

  // ---------------------------------------------------------------- one master

  #spawn(name: string, options: SpawnOptions): void {
    const process = spawnMaster(name, options, {
      message: (message) => this.#runs.get(name) === run && this.#message(name, run, message),
      line: (text) => this.#line(name, text),
      exit: (code, by) => this.#exited(name, code, by),
    });
    const entry = { ...getProcessRef(process.pid), name, socket: process.socket };
    const run: Run = { process, entry, state: "spawned", leader: "", term: 0, isExitExpected: false, isRecorded: false, tail: [] };
    this.#runs.set(name, run);
    this.#runs.failures.delete(name);
    this.#options.onEvent({ kind: "spawned", name, pid: process.pid });
  }

  #message(name: string, run: Run, message: MasterMessage): void {
    if (message.kind === "locked" && !run.isRecorded) this.#record(run);
    switch (message.kind) {
      case "listening":
        run.state = this.#options.cluster.front === undefined ? "serving" : "listening";
        this.#restarts.reset(name);
        this.#options.onEvent({ kind: "listening", name });
        break;
      case "waiting":
        run.state = "awaitingSnapshot";
        break;
      case "serving":
        run.state = "serving";
        break;
      case "leader":
        run.leader = message.leader;
        run.term = message.term;
        this.#options.onEvent({ kind: "leader", name, leader: message.leader, term: message.term });
        break;
      case "failed":
        this.#fail(name, message.failure);
        break;
    }
    this.#runs.notify();
  }

  #fail(name: string, failure: MasterFailure): void {
    if (this.#runs.failures.has(name)) return;
    this.#runs.failures.set(name, failure);
    this.#options.onEvent({ kind: "failed", name, failure });
  }
  #abort(name: string, failure: MasterFailure): void {
    this.#line(name, `cannot be started: ${failure.message}`);
    this.#fail(name, failure);
    this.#runs.get(name)?.process.kill("SIGKILL");
  }

  #line(name: string, text: string): void {
    const run = this.#runs.get(name);
    run?.tail.push(text);
    if (run && run.tail.length > LOG_TAIL_LINES) run.tail.shift();
    appendToMasterLog(this.#options.dataDir, name, text);
    this.#options.onEvent({ kind: "line", name, text });
  }

  #exited(name: string, code: number | null, by: NodeJS.Signals | null): void {
    const run = this.#runs.get(name);
    if (!run) return;
    if (!isListening(run) && !run.isExitExpected)
      this.#fail(name, { code: "other", message: run.tail.slice(-3).join("\n") || `ended with ${by ?? `code ${code}`}` });
    this.#runs.delete(name);
    this.#closeSocketsIfUnused();
    const wanted = run.isExitExpected || code === 0 || this.#stopping;
    this.#options.onEvent({ kind: "exited", name, code, signal: by, wanted });
    this.#runs.notify();
    if (!wanted && this.#options.restart && !this.#stopping) this.#restarts.schedule(name);
  }

  // ---------------------------------------------------------------- cluster membership and cluster.json

  /** Without those that were removed from the cluster. */
  #members(names: readonly string[]): readonly string[] {
    return names.filter((name) => !isRemovedMaster(this.#options.dataDir, name));
  }

  #known(names: readonly string[], cluster = this.cluster): readonly string[] {
    const known = cluster.masters.map((m) => m.name);
    const unknown = names.find((n) => !known.includes(n));
    if (unknown !== undefined) throw new Error(`no master named ${unknown}`);
    return names;
  }

  /** These are about to be stopped on purpose: no alarm, no restart. */
  #expect(names: readonly string[]): void {
    for (const name of this.#known(names)) {
      const run = this.#runs.get(name);
      if (run) run.isExitExpected = true;
    }
  }

  #record(run: Run): void {
    if (this.#runs.failures.has(run.entry.name)) return;
    const dashboard = this.#addresses?.dashboardUrl;
    try {
      updateClusterFile(this.#options.dataDir, (file) => file && withMaster({ ...file, ...(dashboard && { dashboard }) }, run.entry));
      run.isRecorded = true;
      run.process.confirmRecord();
    } catch (error) {
      // The disk may be full. No command could find this master.
      this.#abort(run.entry.name, { code: classifyWriteFailure(error) ?? "other", message: (error as Error).message });
    }
  }
}
