import { join } from "node:path";
import { programPath } from "../../cluster/processes/index.ts";
import { getProcessRef } from "../../lib/host/process/index.ts";
import { type Child, waitForEnd } from "../../lib/host/programs/index.ts";
import { OperationError, type Report, type Warning } from "../../operations/base/index.ts";
import { startKeeper } from "./child/index.ts";
import { CLUSTER_FOLDER, type CleanupEvent, type CleanupRequest, type ProcessToKill, type StartFailure } from "./messages.ts";

export interface CleanupOptions<Code> {
  /** An "output" event is a line that was written to standard error while the cluster started. */
  readonly report: Report<Warning | Extract<CleanupEvent<Code>, { readonly kind: "output" }>>;
  readonly toError: (failure: StartFailure<Code>) => Error;
}

/**
 * Starts and controls the cleanup process of `trimast run` and `trimast try`. That child process owns their temporary directory and
 * cluster. It outlives this process just long enough to remove them, even if this process gets SIGKILL. Its code is in
 * `cleanup-main.ts`, and is bundled as keeper.js.
 *
 * The caller defines the types of the flags for starting a cluster (`Flags`) and of the error codes of a failed startup (`Code`).
 */
export class CleanupProcess<Flags, Code> {
  readonly #child: Child;
  readonly #options: CleanupOptions<Code>;
  readonly #processesToKill = new Set<ProcessToKill>();
  #directory = "";

  private constructor(options: CleanupOptions<Code>) {
    this.#options = options;
    this.#child = startKeeper(programPath("keeper"));
    this.#child.on("message", (event: CleanupEvent<Code>) => {
      if (event.kind === "output") options.report(event);
    });
  }

  static async start<Flags, Code>(options: CleanupOptions<Code>): Promise<CleanupProcess<Flags, Code>> {
    const cleanup = new CleanupProcess<Flags, Code>(options);
    cleanup.#send({ kind: "begin" });
    cleanup.#directory = (await cleanup.#waitForEvent("directory")).path;
    return cleanup;
  }

  /** The directory is temporary, and only this user can access it. */
  get directory(): string {
    return this.#directory;
  }

  /** Starts a cluster in the directory, and returns its data directory when its nodes have joined. */
  async up(flags: Flags, env: NodeJS.ProcessEnv = {}): Promise<string> {
    this.#send({ kind: "up", flags, env });
    await this.#waitForEvent("ready");
    return join(this.#directory, CLUSTER_FOLDER);
  }

  /** Ensures that the child is killed if this process exits first. With `isGroup`, its whole process group is killed. */
  killOnExit(child: Child, isGroup: boolean): void {
    if (child.pid === undefined) return;
    // The reference includes the start time, so that an unrelated process that reuses the PID is not killed.
    const target = { ...getProcessRef(child.pid), isGroup, registeredMs: Date.now() };
    const sendProcessList = (): void => this.#send({ kind: "guard", processes: [...this.#processesToKill] });
    this.#processesToKill.add(target);
    sendProcessList();
    child.once("exit", () => {
      if (this.#processesToKill.delete(target)) sendProcessList();
    });
  }

  /** Resolves when the cleanup is complete. */
  async end(): Promise<void> {
    this.#send({ kind: "done" });
    if (this.#child.connected) this.#child.disconnect();
    await waitForEnd(this.#child);
    const isDirectoryLeft = this.#child.exitCode !== 0 && this.#directory !== "";
    if (!isDirectoryLeft) return;
    this.#options.report({ kind: "warning", text: `${this.#directory} could not be removed; a later run tries again` });
  }

  #send(request: CleanupRequest<Flags>): void {
    if (this.#child.connected) this.#child.send(request, () => {});
  }

  #waitForEvent<Kind extends CleanupEvent<Code>["kind"]>(kind: Kind): Promise<Extract<CleanupEvent<Code>, { readonly kind: Kind }>> {
    return new Promise((resolve, reject) => {
      this.#child.on("message", (event: CleanupEvent<Code>) => {
        if (event.kind === kind) resolve(event as Extract<CleanupEvent<Code>, { readonly kind: Kind }>);
        if (event.kind === "failed") reject(this.#options.toError(event.failure));
      });
      const fix = "check that the temporary directory (TMPDIR) exists, can be written to, and has room";
      void waitForEnd(this.#child).then(() =>
        reject(new OperationError("keeperEnded", "the process that manages the temporary directory has exited", { fix })),
      );
    });
  }
}
