import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { chown, mkdir, rm, writeFile } from "node:fs/promises";
import { constants } from "node:os";
import { join } from "node:path";
import { cgroups } from "../../lib/host/cgroups/index.ts";
import { ignoreFullDisk } from "../../lib/host/folders/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { isAlive, signal } from "../../lib/host/process/index.ts";
import { type ContainerConfig, type ContainerState, CriError, type LinuxResources } from "../cri/api/index.ts";
import type { ImageStore, StoredImage } from "../images/index.ts";
import { editsFor, withEdits } from "./cdi/index.ts";
import { isOwnCgroup, supervisorsPathOf } from "./cgroup-paths.ts";
import { type ConmonDirectories, type CreatedContainer, StartError, superviseContainer } from "./conmon.ts";
import { ContainerFiles } from "./container-files.ts";
import { readDevice } from "./devices.ts";
import type { Exits } from "./exits.ts";
import { toOciConfig, toOciResources } from "./oci/index.ts";
import { type OciProgram, writeConfig } from "./oci-program.ts";
import type { Pods } from "./pods.ts";
import { type ContainerEnd, type ContainerRecord, Records } from "./records.ts";
import { signalNumber, stopSignalOf } from "./stop-signal.ts";
import { possibleLimits, refuseLabel, type Surroundings } from "./surroundings.ts";

export interface ContainersParts {
  readonly directory: string;
  readonly clock: Clock;
  readonly program: OciProgram;
  readonly images: ImageStore;
  readonly pods: Pods;
  readonly exits: Exits;
  readonly conmon: ConmonDirectories;
  readonly surroundings: Surroundings;
  readonly cdiFolders: readonly string[];
}

const START_ERROR_CODE = 128;
/** As containerd reports containers whose end was not seen. */
const UNKNOWN_CODE = 255;
/** From SIGKILL to the end: a process that waits for a broken disk ends later than this, or never. */
const KILL_MS = 10_000;
/** conmon creates this file in the directory of a container that ran out of memory. */
const OOM_MARK = "oom";
/** This file marks a container that its node's shutdown stops. It is empty, so that it can be created on a full disk. */
const INTERRUPTED_MARK = "interrupted";

/** Containers from their configuration to their removal. */
export class Containers {
  readonly #parts: ContainersParts;
  readonly #records: Records<ContainerRecord>;
  readonly #files: ContainerFiles;
  /** Containers that are being started: for others they are still `created`. */
  readonly #starting = new Set<string>();

  constructor(parts: ContainersParts) {
    this.#parts = parts;
    this.#records = new Records(parts.directory, "container.json");
    this.#files = new ContainerFiles(parts);
  }
  async open(): Promise<void> {
    for (const id of await this.#records.load()) await this.#clear(id);
    for (const record of this.all()) if (record.process === undefined && record.end === undefined) await this.#recover(record);
  }

  all(): readonly ContainerRecord[] {
    return this.#records.all();
  }
  inPod(podSandboxId: string): readonly ContainerRecord[] {
    return this.all().filter((record) => record.podSandboxId === podSandboxId);
  }
  get(id: string): ContainerRecord {
    const record = this.#records.get(id);
    if (record === undefined)
      throw new CriError("notFound", `an error occurred when try to find container ${JSON.stringify(id)}: not found`);
    return record;
  }
  has(id: string): boolean {
    return this.#records.get(id) !== undefined;
  }
  directory(id: string): string {
    return this.#records.directory(id);
  }
  stateOf(record: ContainerRecord): ContainerState {
    if (this.endOf(record) !== undefined) return "exited";
    return record.process === undefined ? "created" : "running";
  }
  /** From its supervisor's files; undefined while it runs. */
  endOf(record: ContainerRecord): ContainerEnd | undefined {
    if (record.end !== undefined || record.process === undefined) return record.end;
    const mayStillReport = [record.process, record.supervisor].some((one) => one !== undefined && isAlive(one));
    // In this order: the exit code is there before the supervisor ends.
    const exit = this.#parts.exits.read(record.id);
    if (exit !== undefined) {
      if (existsSync(join(this.directory(record.id), INTERRUPTED_MARK))) return unseenEnd(record);
      const wasOutOfMemory = existsSync(join(this.directory(record.id), OOM_MARK));
      return { ...exit, reason: wasOutOfMemory ? "OOMKilled" : exit.exitCode === 0 ? "Completed" : "Error", message: "" };
    }
    if (mayStillReport) return undefined;
    // The machine was started anew, or the supervisor was killed.
    return unseenEnd(record);
  }

  async create(podSandboxId: string, config: ContainerConfig): Promise<string> {
    refuseLabel(config.security, this.#parts.surroundings);
    const image = this.#findImage(config.image.ref);
    const pod = this.#parts.pods.get(podSandboxId);
    const id = randomBytes(32).toString("hex");
    const directory = this.directory(id);
    try {
      await mkdir(directory, { recursive: true, mode: 0o711 });
      const parts = await this.#files.prepare({ directory, config, image, pod, targetPid: this.#targetPid(config) });
      const edits = await editsFor(config.cdiDevices ?? [], this.#parts.cdiFolders);
      await writeConfig(join(directory, "config.json"), withEdits(toOciConfig(parts), edits, readDevice));
      await this.#records.save({
        id,
        podSandboxId,
        config: withoutSecrets(config),
        createdMs: this.#parts.clock.wallMs(),
        image: { name: image.tags[0] ?? image.id, ref: image.digests[0] ?? image.id, id: image.id },
        layers: image.layers,
        user: parts.user,
        stopSignal: stopSignalOf(config.stopSignal, image.config.stopSignal),
        startedMs: 0,
      });
      return id;
    } catch (error) {
      await this.#clear(id);
      throw error;
    }
  }

  async start(id: string): Promise<void> {
    const record = this.get(id);
    if (this.stateOf(record) !== "created" || this.#starting.has(id))
      throw new CriError("unknown", `container ${id} is not in created state`);
    this.#starting.add(id);
    try {
      await this.#start(record);
    } catch (error) {
      await this.#parts.program.delete(id).catch(() => {});
      const message = error instanceof Error ? error.message : String(error);
      const end = { exitCode: START_ERROR_CODE, finishedMs: this.#parts.clock.wallMs(), reason: "StartError", message };
      await this.#records.save({ ...record, end });
      throw error instanceof StartError ? error : new StartError(message, { cause: error });
    } finally {
      this.#starting.delete(id);
    }
  }
  async #start(record: ContainerRecord): Promise<void> {
    const { id, config } = record;
    const { tty, stdin, stdinOnce, logPath } = config;
    const { logDirectory } = this.#parts.pods.get(record.podSandboxId).config;
    const path = logPath === "" || logDirectory === "" ? undefined : join(logDirectory, logPath);
    if (path !== undefined) await mkdir(join(path, ".."), { recursive: true });
    const container = { id, bundle: this.directory(id), logPath: path, stdin, stdinOnce, tty };
    const created = await superviseContainer(container, this.#parts.program, this.#parts.conmon);
    await this.#moveSupervisor(record, created);
    // crun gives standard input, which may be the machine's own /dev/null, to the root of a user namespace: it could close it to all others.
    if (config.namespaces.users !== undefined) await chown("/dev/null", 0, 0);
    // Before it runs: another process must find it, and not start it again.
    await this.#records.save({ ...record, ...withoutUndefined(created), startedMs: this.#parts.clock.wallMs() });
    await this.#parts.program.start(id);
  }

  async #moveSupervisor({ podSandboxId }: ContainerRecord, { supervisor }: CreatedContainer): Promise<void> {
    const path = supervisorsPathOf(this.#parts.pods.get(podSandboxId));
    // Groups of other programs are theirs to fill.
    if (supervisor === undefined || !this.#parts.surroundings.hasCgroups || !isOwnCgroup(path)) return;
    // The container of a command that ends at once may be over.
    await cgroups.adopt(supervisor.pid, path).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ESRCH") throw error;
    });
  }

  /** Called again with less time, it ends the container earlier. */
  async stop(id: string, timeoutSeconds: number): Promise<void> {
    const record = this.#records.get(id);
    if (record?.process === undefined) return;
    const hasEnded = (): boolean => this.stateOf(record) === "exited";
    if (hasEnded()) return;
    if (timeoutSeconds > 0) {
      signal(record.process, signalNumber(record.stopSignal) ?? constants.signals.SIGTERM);
      if (await this.#parts.exits.wait(hasEnded, timeoutSeconds * 1000)) return;
    }
    await this.#kill(record);
    if (!(await this.#parts.exits.wait(hasEnded, KILL_MS))) throw new CriError("deadline", `container ${id} does not end after SIGKILL`);
  }
  /** The end of process 1 ends a container, except in a process namespace of others. */
  async #kill(record: ContainerRecord): Promise<void> {
    if (record.process !== undefined) signal(record.process, "SIGKILL");
    if (record.config.namespaces.pid !== "container") await this.#parts.program.killAll(record.id);
  }

  async remove(id: string): Promise<void> {
    const record = this.#records.get(id);
    if (record === undefined) return;
    await this.stop(id, 0);
    await this.#clear(id);
    // Its layers were kept for it if its image was removed before.
    if (this.#parts.images.find(record.image.ref) === undefined) await this.#parts.images.collect();
  }
  /**
   * Stops a container as a machine shutdown would, and keeps only its record. One that was still running counts as having ended unseen,
   * whatever its exit code: a job that exits with 0 on its stop signal has not done its work.
   */
  async shutDown(id: string, timeoutSeconds: number): Promise<void> {
    const record = this.#records.get(id);
    if (record === undefined) return;
    if (this.stateOf(record) === "created") return this.remove(id);
    // An earlier call has left only the record. Releasing again would start several programs for nothing.
    if (record.end !== undefined && !existsSync(join(this.directory(id), "config.json"))) return;
    const ownEnd = this.endOf(record);
    // Write the mark before the signal, so that the exit code does not count if this process dies before it saves the record.
    if (ownEnd === undefined) await writeFile(join(this.directory(id), INTERRUPTED_MARK), "").catch(ignoreFullDisk);
    await this.stop(id, timeoutSeconds);
    // Releasing the writable layer first may make room for the record.
    await this.#release(id);
    const isSaved = await this.#records.saveIfRoom({ ...record, config: withoutSecrets(record.config), end: ownEnd ?? unseenEnd(record) });
    await this.#records.removeOtherFiles(id, isSaved ? [] : [INTERRUPTED_MARK, OOM_MARK]);
  }
  async #clear(id: string): Promise<void> {
    await this.#release(id);
    await this.#records.remove(id);
    await this.#parts.exits.forget(id);
  }
  async #release(id: string): Promise<void> {
    await this.#parts.program.delete(id);
    await this.#files.release(this.directory(id));
    await rm(join(this.#parts.conmon.sockets, id), { force: true });
  }

  async update(id: string, resources: LinuxResources): Promise<void> {
    const record = this.get(id);
    if (this.#parts.surroundings.hasCgroups && this.stateOf(record) === "running")
      await this.#parts.program.update(id, toOciResources(possibleLimits(resources, this.#parts.surroundings)));
    await this.#records.save({ ...this.get(id), config: { ...record.config, resources } });
  }

  #findImage(ref: string): StoredImage {
    const image = this.#parts.images.find(ref);
    if (image === undefined) throw new CriError("notFound", `image ${JSON.stringify(ref)}: not found`);
    return image;
  }
  #targetPid({ namespaces: { pid } }: ContainerConfig): number | undefined {
    if (typeof pid === "string") return undefined;
    const target = this.get(pid.target).process;
    if (target === undefined || !isAlive(target)) throw new CriError("invalid", `the target container ${pid.target} does not run`);
    return target.pid;
  }
  /** A process died between a container's creation and its start. Its command has not run yet, so it can be started again. */
  async #recover(record: ContainerRecord): Promise<void> {
    await this.#parts.program.delete(record.id);
    await this.#parts.exits.forget(record.id);
  }
}

/** These fields may hold values of Secrets, and a record outlasts `down`. Only `config.json` needs them. */
const withoutSecrets = (config: ContainerConfig): ContainerConfig => ({ ...config, env: [], command: [], args: [] });
const unseenEnd = ({ startedMs }: ContainerRecord): ContainerEnd => ({
  exitCode: UNKNOWN_CODE,
  finishedMs: startedMs,
  reason: "Unknown",
  message: "the container ended unseen",
});
const withoutUndefined = ({ process, supervisor }: CreatedContainer): Pick<ContainerRecord, "process" | "supervisor"> =>
  supervisor === undefined ? { process } : { process, supervisor };
