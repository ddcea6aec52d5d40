import { appendFileSync, mkdirSync } from "node:fs";
import { getProcessRef } from "../../lib/host/process/index.js";
import type { MasterFailure, MasterMessage, MasterProgram, NamesRequest, StopRequest } from "../control/index.js";
import { type ControlServer, controlPost, serveControl } from "../control/index.js";
import type { ClusterFile, MasterProcess } from "../directory/index.js";
import {
  isRemovedMaster,
  listLiveMasters,
  logDirectory,
  logPath,
  MasterFailed,
  MastersEnded,
  NotReadyInTime,
  processState,
  readClusterFile,
  signal,
  supervisorSocketPath,
  updateClusterFile,
  updateClusterFileUnlessDiskFull,
  withMaster,
  withoutSupervisor,
} from "../directory/index.js";
import {
  DIRECTORY_MODE,
  EXIT_POLL_MS,
  FILE_MODE,
  LAST_APIS_MS_MAX,
  LOG_TAIL_LINES,
  RESTART_MS_MAX,
  RESTART_MS_MIN,
  STOP_MS_MAX,
} from "../limits/index.js";
import { prepareCertificates } from "../pki/index.js";
import type { ClusterSpec } from "../settings/index.js";
import { type DashboardAt, openDashboard } from "./dashboard.js";
import { type FrontSocket, openFront } from "./front.js";
import { turnOver } from "./own-log.js";
import { type SpawnedMaster, spawnMaster } from "./spawn.js";

export interface SupervisorOptions {
  readonly dataDir: string;
  readonly cluster: ClusterSpec;
  readonly origin: string;
  /** These are stored with `cluster` if the caller has just resolved its settings. */
  readonly facts?: Pick<ClusterFile, "provenance" | "startedBy">;
  readonly attached: boolean;
  /** A master that dies is started again. */
  readonly restart: boolean;
  readonly onEvent: (event: SupervisorEvent) => void;
  /** Set if a master starts others on behalf of a command. */
  readonly lent?: Lent | undefined;
}
export interface Lent {
  /** The socket that masters share; it stays open here. */
  readonly frontFd: number;
  readonly program: MasterProgram;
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

interface Run {
  readonly process: SpawnedMaster;
  /** As the cluster's file names it. */
  readonly entry: MasterProcess;
  state: "spawned" | "awaitingSnapshot" | "listening" | "serving";
  leader: string;
  term: number;
  isExitExpected: boolean;
  /** A start was requested between the end of the process and its exit event. */
  startsAtExit?: true;
  readonly tail: string[];
  failure: MasterFailure | undefined;
}

const isListening = ({ state }: Run): boolean => state === "listening" || state === "serving";

/** Open sockets that a master is started with, by number. */
interface Inherited {
  /** True if other masters already accept connections on the front socket. */
  readonly joinsFront: boolean;
  readonly front: number | undefined;
  readonly page: DashboardAt | undefined;
}

/** Starts masters as processes and follows their state. */
export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #runs = new Map<string, Run>();
  readonly #waiting = new Set<() => void>();
  readonly #restartMs = new Map<string, number>();
  #control: ControlServer | undefined;
  /** An attached supervisor keeps this while any master runs, so that a master that it starts again accepts at the shared address too. */
  #front: FrontSocket | undefined;
  #frontReopened = Promise.resolve();
  #dashboard: DashboardAt | undefined;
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
  /** Where the dashboard is. */
  get dashboard(): string | undefined {
    return this.#dashboard?.url;
  }
  /** From the masters' last reports; "" when there is no leader. */
  get leader(): { readonly name: string; readonly term: number } {
    let best = { name: "", term: 0 };
    for (const run of this.#runs.values()) if (run.leader !== "" && run.term >= best.term) best = { name: run.leader, term: run.term };
    return best;
  }

  /** Prepares the certificates, the kubeconfig, and the sockets that all masters inherit. Call this before the first start. */
  async prepareApi(): Promise<void> {
    const { cluster, dataDir } = this.#options;
    // Everything that can throw runs before the first socket is opened, so that none leaks.
    prepareCertificates(dataDir, cluster, cluster.masters);
    const file = readClusterFile(dataDir);
    const opening = cluster.front === undefined ? undefined : openFront(cluster.front, { toKeep: this.#options.attached });
    const page = openDashboard(cluster, { known: file?.dashboard, othersRun: file !== undefined && listLiveMasters(file).length > 0 });
    this.#front = await opening;
    this.#dashboard = await page;
  }

  /** Processes first, everything else afterwards: a start waits for nothing that it does not need. */
  start(names: readonly string[]): void {
    // A rolling restart that was under way must not start what a stop has just ended.
    if (this.#stopping) return;
    const front = this.#front;
    const joinsFront = front === undefined ? this.#options.lent?.frontFd !== undefined : this.#runs.size > 0;
    const page = this.#dashboard;
    this.#dashboard = page && { url: page.url };
    // Another command can see a master's process end before this parent gets the exit event.
    for (const [name, run] of this.#runs) if (names.includes(name) && processState(run.entry) === "gone") run.startsAtExit = true;
    const missing = this.#members(names).filter((n) => !this.#runs.has(n));
    try {
      const shared = { front: front?.fd ?? this.#options.lent?.frontFd, joinsFront, page };
      this.#sharesFront ||= shared.front !== undefined;
      for (const name of missing) this.#spawn(name, shared);
      this.#started = Math.max(this.#started, missing.length);
      this.#record([...this.#runs.values()].map(({ entry }) => entry));
    } catch (error) {
      // On a full disk, for example. Attached masters end with this process; `down` would not find the others.
      if (!this.#options.attached) for (const name of missing) this.kill(name, "SIGKILL");
      throw error;
    } finally {
      if (!front?.canBeKept || this.#runs.size === 0) this.#closeFront();
      page?.socket?.close();
    }
  }

  /** If no master runs, clients must be refused. They would otherwise wait in the socket's backlog. */
  #closeFront(): void {
    this.#front?.close();
    this.#front = undefined;
  }

  /** Use this after the first start. If all masters have ended, it opens their shared socket again. */
  async startWithFront(names: readonly string[]): Promise<void> {
    const { front } = this.#options.cluster;
    if (front !== undefined && this.#runs.size === 0 && !this.#stopping) {
      this.#frontReopened = this.#frontReopened.then(async () => {
        this.#front ??= await openFront(front, { toKeep: true });
      });
      await this.#frontReopened;
    }
    this.start(names);
  }

  /** Takes orders from other processes while it is attached. */
  async listen(onStop: () => void): Promise<void> {
    if (!this.#options.attached) return;
    const socket = supervisorSocketPath(this.#options.dataDir);
    this.#control = await serveControl(socket, {
      "POST /start": (body) => this.startWithFront(this.#known((body as NamesRequest).names)),
      "POST /expect": (body) => this.#expect((body as NamesRequest).names),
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
    const majority = Math.floor(this.#members(this.#options.cluster.masters.map((m) => m.name)).length / 2) + 1;
    const hasLeader = (): boolean => this.#named((r) => r.leader !== "").length >= majority;
    const unready = () => this.#named((r) => r.state !== "serving");
    const isUsable = (): boolean => hasLeader() && this.#servesClients(majority);
    return new Promise((resolve, reject) => {
      let lastApis: NodeJS.Timeout | undefined;
      const done = (settle: () => void): void => {
        clearTimeout(timer);
        clearTimeout(lastApis);
        this.#waiting.delete(look);
        settle();
      };
      const goOn = (): void => done(() => resolve(unready()));
      const look = (): void => {
        const failed = [...this.#runs.values()].find((r) => r.failure !== undefined);
        if (failed?.failure) return done(() => reject(new MasterFailed(failed.process.name, failed.failure as MasterFailure)));
        const left = this.#runs.size;
        if (left < majority && !this.#stopping && this.#started >= majority) return done(() => reject(new MastersEnded(left)));
        if (!isUsable()) {
          clearTimeout(lastApis);
          lastApis = undefined;
        } else if (unready().length === 0) goOn();
        else lastApis ??= setTimeout(goOn, lastApisMs);
      };
      const giveUp = (): void => {
        const waiting = this.#named((r) => r.state === "awaitingSnapshot");
        done(() => reject(new NotReadyInTime(timeoutMs, { hasLeader: hasLeader(), unready: unready(), waiting })));
      };
      const timer = setTimeout(() => (isUsable() ? goOn() : giveUp()), timeoutMs);
      this.#waiting.add(look);
      look();
    });
  }
  /**
   * A master that does not listen yet may still fail to start, so all must listen. Any master answers at a shared socket. Without one, the
   * kubeconfig's address may lead to the first master alone.
   */
  #servesClients(majority: number): boolean {
    const first = this.#sharesFront ? undefined : this.#runs.get(this.#options.cluster.masters[0]?.name ?? "");
    if (first !== undefined && first.state !== "serving") return false;
    return [...this.#runs.values()].every(isListening) && this.#named((r) => r.state === "serving").length >= majority;
  }
  #named(matches: (run: Run) => boolean): readonly string[] {
    return [...this.#runs].flatMap(([name, run]) => (matches(run) ? [name] : [])).sort();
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
      controlPost(run.process.socket, "/stop", body).catch(() => run.process.kill("SIGTERM"));
    }
    const deadline = setTimeout(() => this.killAll(), STOP_MS_MAX);
    await this.#until(() => this.#runs.size === 0);
    clearTimeout(deadline);
    await this.#control?.close();
    updateClusterFileUnlessDiskFull(this.#options.dataDir, (file) => file && withoutSupervisor(file));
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
  }

  // ---------------------------------------------------------------- one master

  #spawn(name: string, { front, joinsFront, page }: Inherited): void {
    const { dataDir, cluster, attached } = this.#options;
    const process = spawnMaster(
      name,
      {
        dataDir,
        cluster,
        attached,
        ...(front === undefined ? {} : { frontFd: front }),
        program: this.#options.lent?.program,
        joinsFront,
        dashboard: page && { url: page.url, fd: page.socket?.fd },
      },
      {
        message: (message) => this.#message(name, message),
        line: (text) => this.#line(name, text),
        exit: (code, by) => this.#exited(name, code, by),
      },
    );
    this.#runs.set(name, {
      process,
      entry: { ...getProcessRef(process.pid), name, socket: process.socket },
      state: "spawned",
      leader: "",
      term: 0,
      isExitExpected: false,
      tail: [],
      failure: undefined,
    });
    this.#options.onEvent({ kind: "spawned", name, pid: process.pid });
  }

  #message(name: string, message: MasterMessage): void {
    const run = this.#runs.get(name);
    if (!run) return;
    switch (message.kind) {
      case "listening":
        run.state = this.#options.cluster.front === undefined ? "serving" : "listening";
        this.#restartMs.delete(name);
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
        run.failure = message.failure;
        this.#options.onEvent({ kind: "failed", name, failure: message.failure });
        break;
    }
    this.#look();
  }

  #line(name: string, text: string): void {
    const run = this.#runs.get(name);
    run?.tail.push(text);
    if (run && run.tail.length > LOG_TAIL_LINES) run.tail.shift();
    this.#writeLog(name, text);
    this.#options.onEvent({ kind: "line", name, text });
  }

  #writeLog(name: string, text: string): void {
    try {
      mkdirSync(logDirectory(this.#options.dataDir), { recursive: true, mode: DIRECTORY_MODE });
      const file = logPath(this.#options.dataDir, name);
      appendFileSync(file, `${text}\n`, { mode: FILE_MODE });
      turnOver(file);
    } catch {
      // A log that cannot be written must not stop the masters.
    }
  }

  #exited(name: string, code: number | null, by: NodeJS.Signals | null): void {
    const run = this.#runs.get(name);
    if (!run) return;
    if (!isListening(run) && run.failure === undefined && !run.isExitExpected) {
      const failure: MasterFailure = { code: "other", message: run.tail.slice(-3).join("\n") || `ended with ${by ?? `code ${code}`}` };
      run.failure = failure;
      this.#options.onEvent({ kind: "failed", name, failure });
      this.#look();
    }
    this.#runs.delete(name);
    if (this.#runs.size === 0) this.#closeFront();
    const wanted = run.isExitExpected || code === 0 || this.#stopping;
    this.#options.onEvent({ kind: "exited", name, code, signal: by, wanted });
    this.#look();
    if (run.startsAtExit) this.#startAgain(name);
    else if (!wanted && this.#options.restart && !this.#stopping) this.#restartLater(name);
  }

  #restartLater(name: string): void {
    const inMs = this.#restartMs.get(name) ?? RESTART_MS_MIN;
    this.#restartMs.set(name, Math.min(RESTART_MS_MAX, inMs * 2));
    this.#options.onEvent({ kind: "restarting", name, inMs });
    setTimeout(() => this.#startAgain(name), inMs);
  }
  /** On a full disk a start fails. That must not end this process, because attached masters end with it. */
  #startAgain(name: string): void {
    this.startWithFront([name]).catch((error: Error) => {
      this.#line(name, `cannot be started again: ${error.message}`);
      this.#restartLater(name);
    });
  }

  // ---------------------------------------------------------------- cluster membership and cluster.json

  /** Without those that were removed from the cluster. */
  #members(names: readonly string[]): readonly string[] {
    return names.filter((name) => !isRemovedMaster(this.#options.dataDir, name));
  }

  #known(names: readonly string[]): readonly string[] {
    const known = this.#options.cluster.masters.map((m) => m.name);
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

  #record(started: readonly MasterProcess[]): void {
    const { cluster, origin, facts, dataDir } = this.#options;
    updateClusterFile(dataDir, (before) => {
      const page = this.#dashboard === undefined ? {} : { dashboard: this.#dashboard.url };
      const file: ClusterFile = { formatVersion: 1, masters: [], ...before, spec: cluster, origin, ...facts, ...page };
      return started.reduce(withMaster, file);
    });
  }

  #look(): void {
    for (const look of [...this.#waiting]) look();
  }

  #until(holds: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const look = (): void => {
        if (!holds()) return;
        this.#waiting.delete(look);
        resolve();
      };
      this.#waiting.add(look);
      setTimeout(look, EXIT_POLL_MS);
    });
  }
}
