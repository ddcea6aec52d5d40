import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { resolve } from "node:path";
import { controlPost, type FaultRequest } from "../../cluster/control/index.ts";
import { type ClusterFile, isAlive, listLiveMasters, type MasterProcess, readClusterFile, signal } from "../../cluster/directory/index.ts";
import { type ClusterView, EXIT_TIMEOUT_MS, observeMembers, pollUntil, startMasters } from "../../cluster/members/index.ts";
import { adminAccess } from "../../cluster/pki/index.ts";
import type { ChangesPage, Masters, RevisionRange } from "../../faults/chaos/index.ts";
import type { StoreState } from "../../faults/findings/index.ts";
import { createSetRequest, type InjectorRequest } from "../../faults/injector/index.ts";
import type { EventsQuery, MatchingEvents } from "../../faults/resumption/index.ts";
import { type ClientFault, type FaultVerb, VERBS } from "../../faults/table/index.ts";
import { requireApiReady } from "./api-ready.ts";

const RESPONSE_MS_MAX = 30_000;
const STATE_MS_MAX = 2_000;
const HEAL_MS_MAX = 60_000;
const HEAL_RETRY_MS = 200;
/** Clears only the network faults between masters. Clearing all faults would also remove those that the user's command injected. */
const CLEAR_NETWORK_FAULTS: FaultRequest = { peers: "all", drop: false, delayMs: 0, forMs: 0 };
const PART_FAULTS = {
  disk: { begin: { fault: { kind: "hang" } }, end: {} },
  clock: { begin: { offsetMs: 300_000 }, end: { offsetMs: 0 } },
} as const;

/**
 * Kills, pauses and partitions the master processes of a local cluster for `trimast run --chaos`. A master is a
 * control-plane process with one etcd-compatible store member. `heal` undoes all of that.
 */
export class ClusterMasters implements Masters {
  readonly names: readonly string[];
  /** The masters that were found down although this class had not killed them. */
  readonly exitedUnexpectedly = new Set<string>();
  readonly #dataDir: string;
  readonly #onChange: (leaving: readonly string[]) => Promise<void>;
  readonly #leaving = new Set<string>();
  readonly #killed = new Set<string>();
  readonly #namesByPid = new Map<number, string>();
  readonly #paused = new Set<string>();
  #disturbed: { readonly name: string; readonly part: keyof typeof PART_FAULTS }[] = [];
  #isHealingStopped = false;

  /** `onChange` is awaited before a master is stopped, and after one has exited or started. It gets those that are held down. */
  constructor(dataDir: string, onChange: (leaving: readonly string[]) => Promise<void>) {
    this.#onChange = onChange;
    this.#dataDir = dataDir;
    this.names = this.#readClusterFile().spec.masters.map(({ name }) => name);
  }

  async leader(): Promise<string | undefined> {
    return (await this.observe()).quorum.leader ?? undefined;
  }

  async observe(): Promise<ClusterView> {
    return observeMembers(this.#dataDir, this.#readClusterFile());
  }

  /** Returns whether each master can commit a write. */
  async areAllServing(): Promise<boolean> {
    const results = await Promise.allSettled(this.names.map((name) => this.#post(name, "/probe", {}, STATE_MS_MAX)));
    return results.every(({ status }) => status === "fulfilled");
  }

  /** The user's command is about to inject this fault, which `heal` must then end like one of the run. */
  expectFault(verb: FaultVerb, names: readonly string[]): void {
    for (const name of names) {
      if (VERBS[verb].endedBy === "start") this.#killed.add(name);
      if (verb === "disk" || verb === "clock") this.#disturbed.push({ name, part: verb });
    }
  }

  async disturb(name: string, part: "disk" | "clock"): Promise<void> {
    this.#disturbed.push({ name, part });
    await this.#post(name, `/faults/${part}`, PART_FAULTS[part].begin);
  }

  async kill(name: string, how: "SIGKILL" | "SIGTERM" = "SIGKILL"): Promise<void> {
    const master = this.#findProcess(name);
    this.#killed.add(name);
    // A killed master resets its connections anyway, but a client of one that stops in order must not see a reset.
    if (how === "SIGTERM") await this.#onChange([...this.#leaving.add(name)]);
    signal(master, how);
    const hasExited = await pollUntil(EXIT_TIMEOUT_MS, () => (isAlive(master) ? undefined : true));
    this.#leaving.add(name);
    if (!hasExited) throw new Error(`${name} did not exit`);
    await this.#onChange([...this.#leaving]);
  }

  pause(name: string): void {
    signal(this.#findProcess(name), "SIGSTOP");
    this.#paused.add(name);
  }

  /** Partitions the masters in `side` from the others. */
  async partition(side: readonly string[]): Promise<void> {
    const others = this.names.filter((name) => !side.includes(name));
    for (const name of this.names) await this.#setNetworkFaults(name, { peers: side.includes(name) ? others : side, drop: true });
  }

  /** Delays the traffic between this master and all others. */
  slow(name: string, delayMs: number): Promise<void> {
    return this.#setNetworkFaults(name, { peers: "all", delayMs });
  }

  /** Reads one page of the store's changes in a range of revisions from this master. */
  history(name: string, range: RevisionRange): Promise<ChangesPage> {
    return this.#post(name, "/changes", range);
  }

  /**
   * Counts the events in the store's history that match each query. Any master can do that, because each first catches
   * up with the leader.
   */
  async matchingEvents(queries: readonly EventsQuery[]): Promise<readonly MatchingEvents[]> {
    const [master] = listLiveMasters(this.#readClusterFile());
    if (master === undefined) throw new Error("every master is down");
    return this.#post(master.name, "/matching-events", { queries });
  }

  /** Returns the name of the master that writes a journal. A journal's name begins with the writer's PID. */
  findWriter(journal: string): string {
    const pid = Number.parseInt(journal, 10);
    if (!this.#namesByPid.has(pid))
      for (const master of readClusterFile(this.#dataDir)?.masters ?? []) this.#namesByPid.set(master.pid, master.name);
    return this.#namesByPid.get(pid) ?? "an unknown master";
  }

  /** Returns the first response of any master, or undefined if no majority serves. */
  readStoreState(): Promise<StoreState | undefined> {
    const awake = this.names.filter((name) => !this.#paused.has(name));
    return Promise.any(awake.map((name) => this.#post<StoreState>(name, "/store-state", {}, STATE_MS_MAX))).catch(() => undefined);
  }

  async readRevision(): Promise<number> {
    const state = await pollUntil(RESPONSE_MS_MAX, () => this.readStoreState(), HEAL_RETRY_MS);
    if (state === undefined) throw new Error("no master could read the store's revision");
    return state.revision;
  }

  /** Sets a fault on each running master that serves its side. They share the count of a limited fault, or a retry would meet it again. */
  async setClientFault(id: string, fault: ClientFault): Promise<void> {
    const file = this.#readClusterFile();
    const hasApi = (name: string): boolean => file.spec.masters.some((master) => master.name === name && master.apiUrl !== undefined);
    const receivers = listLiveMasters(file).filter(({ name }) => fault.side === "store" || hasApi(name));
    const counterFile = fault.times === undefined ? undefined : resolve(this.#dataDir, `fault-${randomUUID()}.tally`);
    await Promise.all(receivers.map((master, i) => sendToInjector(master, createSetRequest(id, fault, counterFile, i))));
    // The masters keep the deleted file open until the fault ends.
    if (counterFile !== undefined) await rm(counterFile, { force: true });
  }

  async endClientFault(id: string): Promise<void> {
    await Promise.all(listLiveMasters(this.#readClusterFile()).map((master) => sendToInjector(master, { kind: "end", id })));
  }

  /** Resumes, reconnects and restarts all masters, and retries until each of them serves. */
  async heal(): Promise<void> {
    let lastError = "";
    if (this.#leaving.size > 0) await this.#onChange([]);
    this.#leaving.clear();
    const attempt = async (): Promise<true | undefined> => {
      // This error is not caught, because a stopped cluster ends the retries.
      const file = this.#requireHealableCluster();
      try {
        await this.#healOnce(file);
        return true;
      } catch (error) {
        lastError = (error as Error).message;
        return undefined;
      }
    };
    const isHealed = await pollUntil(HEAL_MS_MAX, attempt, HEAL_RETRY_MS);
    if (!isHealed) throw new Error(`the masters did not recover: ${lastError}`);
    this.#killed.clear();
    await this.#onChange([...this.#leaving]);
  }

  /** Prevents a `heal` that is still in progress from starting more masters. */
  stopHealing(): void {
    this.#isHealingStopped = true;
  }

  /**
   * Returns the cluster file, or throws if the process that supervises the masters has exited. The cluster was then
   * stopped on purpose, and masters started now would outlive the run.
   */
  #requireHealableCluster(): ClusterFile {
    const file = this.#readClusterFile();
    if (this.#isHealingStopped || file.supervisor === undefined || !isAlive(file.supervisor)) throw new Error("the cluster was stopped");
    return file;
  }

  async #healOnce(file: ClusterFile): Promise<void> {
    const running = listLiveMasters(file);
    for (const master of running) signal(master, "SIGCONT");
    this.#paused.clear();
    await Promise.all(running.map(({ name }) => this.#setNetworkFaults(name, CLEAR_NETWORK_FAULTS)));
    const disturbed = this.#disturbed.filter(({ name }) => running.some((master) => master.name === name));
    await Promise.all(disturbed.map(({ name, part }) => this.#post(name, `/faults/${part}`, PART_FAULTS[part].end)));
    this.#disturbed = [];

    const down = this.names.filter((name) => !running.some((master) => master.name === name));
    for (const name of down) if (!this.#killed.has(name)) this.exitedUnexpectedly.add(name);
    // The cluster may have been stopped during the requests above.
    this.#requireHealableCluster();
    await startMasters(this.#dataDir, { file, spec: file.spec }, down);

    // Check that each master can commit a write.
    for (const name of this.names) await this.#post(name, "/probe", {});
    // An API server starts later than its store. Wait for it, so that the next fault does not leave two of them down.
    const access = adminAccess(this.#dataDir, file.spec);
    for (const { apiUrl } of file.spec.masters) if (access !== undefined && apiUrl !== undefined) await requireApiReady(apiUrl, access);
  }

  #readClusterFile(): ClusterFile {
    const file = readClusterFile(this.#dataDir);
    if (file === undefined) throw new Error("the cluster was deleted");
    return file;
  }

  #findProcess(name: string): MasterProcess {
    const master = listLiveMasters(this.#readClusterFile()).find((candidate) => candidate.name === name);
    if (master === undefined) throw new Error(`${name} is down`);
    return master;
  }

  async #post<T>(name: string, path: string, body: object, timeoutMs = RESPONSE_MS_MAX): Promise<T> {
    return controlPost<T>(this.#findProcess(name).socket, path, body, { timeoutMs });
  }

  #setNetworkFaults(name: string, request: FaultRequest): Promise<void> {
    return this.#post(name, "/faults", request);
  }
}

const sendToInjector = ({ socket }: MasterProcess, request: InjectorRequest): Promise<unknown> =>
  controlPost(socket, "/clients", request, { timeoutMs: RESPONSE_MS_MAX });
