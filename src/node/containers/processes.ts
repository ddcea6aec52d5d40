import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Duplex, Readable, Writable } from "node:stream";
import { type Bytes, concatBytes, utf8Text } from "../../lib/base/index.ts";
import type { Clock, Timer } from "../../lib/host/index.ts";
import { identify, signal } from "../../lib/host/process/index.ts";
import { type Child, signalChild, startProgram } from "../../lib/host/programs/index.ts";
import { CriError, type ExecResult, type ProcessStreams } from "../cri/api/index.ts";
import { connected, startBridge } from "./bridge.ts";
import { type ConmonDirectories, tellSupervisor } from "./conmon.ts";
import type { Containers } from "./containers.ts";
import { type OciConfig, toExecProcess } from "./oci/index.ts";
import type { OciProgram } from "./oci-program.ts";
import type { Pods } from "./pods.ts";
import { PortConnection } from "./port-connection.ts";
import type { ContainerRecord } from "./records.ts";
import { SESSION, startTerminal, type Terminal } from "./terminals.ts";

export interface ProcessesParts {
  readonly containers: Containers;
  readonly pods: Pods;
  readonly program: OciProgram;
  readonly conmon: ConmonDirectories;
  readonly clock: Clock;
}

/** Limit of each output of `execSync`; the rest is dropped. Source: containerd's limit. */
const SYNC_OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const randomName = (): string => randomBytes(8).toString("hex");
const SIGNAL_CODE = 128;
const SIGKILL = 9;
/** The runtime program reports the start of a command only by writing its pid file, which is checked at this interval. */
const START_POLL_MS = 50;
/** The time that the runtime program gets to start a command. Source: kubelet's default `runtimeRequestTimeout`. */
const START_MS_MAX = 120_000;

/** Processes that run beside the first one of a container, and connections into pods. */
export class Processes {
  readonly #parts: ProcessesParts;
  constructor(parts: ProcessesParts) {
    this.#parts = parts;
  }

  async execSync(id: string, command: readonly string[], timeoutSeconds: number): Promise<ExecResult> {
    const running = await this.#spawn(id, command);
    const { child } = running;
    child.stdin?.end();
    const [stdout, stderr] = [collect(child.stdout), collect(child.stderr)];
    let isLate = false;
    const expire = (): void => {
      isLate = true;
      running.kill();
    };
    const timer = timeoutSeconds > 0 ? afterStart(this.#parts.clock, running.hasStarted, timeoutSeconds * 1000, expire) : undefined;
    const exitCode = await running.ended.finally(() => timer?.cancel());
    if (isLate)
      throw new CriError("deadline", `command timed out: ${JSON.stringify(command.join(" "))} timed out after ${timeoutSeconds}s`);
    // The exit code would be that of the runtime program, and not say anything of the container.
    if (!running.hasStarted()) throw new CriError("unknown", `failed to exec in container: ${utf8Text(stderr()).trim()}`);
    return { exitCode, stdout: stdout(), stderr: stderr() };
  }

  async exec(id: string, command: readonly string[], streams: ProcessStreams): Promise<number> {
    const running = await (streams.tty ? this.#onTerminal(id, command, streams) : this.#spawn(id, command));
    const { child } = running;
    if (child.stdin !== null) connectInput(streams.stdin, child.stdin);
    connectOutput(child.stdout, streams.stdout);
    connectOutput(child.stderr, streams.stderr);
    streams.signal.addEventListener("abort", running.kill, { once: true });
    if (streams.signal.aborted) running.kill();
    try {
      return await running.ended;
    } finally {
      streams.signal.removeEventListener("abort", running.kill);
      if (child.stdin !== null) streams.stdin?.unpipe(child.stdin);
    }
  }

  async attach(id: string, streams: ProcessStreams): Promise<void> {
    const { containers } = this.#parts;
    const record = this.#running(id);
    const directory = containers.directory(id);
    // As in containerd, a client that has closed its input waits for more output only if the container's input is closed too.
    const input = streams.stdin === undefined ? "0" : record.config.stdinOnce && !record.config.tty ? "1" : "2";
    // Paths of sockets are short, so the program is started beside it.
    const bridge = await startBridge("attach", ["attach", input], { cwd: directory });
    const ended = endOf(bridge);
    await connected(bridge);
    if (record.config.tty)
      streams.onResize(({ width, height }) => void tellSupervisor(directory, `1 ${height} ${width}\n`).catch(() => {}));
    if (bridge.stdin !== null) connectInput(streams.stdin, bridge.stdin);
    connectOutput(bridge.stdout, streams.stdout);
    connectOutput(bridge.stderr, streams.stderr);
    const leave = (): void => signalChild(bridge, "SIGKILL");
    streams.signal.addEventListener("abort", leave, { once: true });
    if (streams.signal.aborted) leave();
    await ended;
    streams.signal.removeEventListener("abort", leave);
    if (bridge.stdin !== null) streams.stdin?.unpipe(bridge.stdin);
  }

  async portForward(podSandboxId: string, port: number): Promise<Duplex> {
    const { pods } = this.#parts;
    const network = pods.networkFile(pods.get(podSandboxId));
    // In the machine's own network the connection is still the pod's: servers that trust the machine's processes must not take it for one of theirs.
    const enter = network === undefined ? ["unshare", "--mount", "--pid", "--fork", "--kill-child"] : ["nsenter", `--net=${network}`];
    const bridge = await startBridge("port", [`${port}`], { enter });
    await connected(bridge);
    bridge.stderr?.resume();
    return new PortConnection(bridge);
  }

  #running(id: string): ContainerRecord {
    const record = this.#parts.containers.get(id);
    const state = this.#parts.containers.stateOf(record);
    if (state !== "running") throw new CriError("unknown", `container is in CONTAINER_${state.toUpperCase()} state`);
    return record;
  }
  async #writeProcess(id: string, command: readonly string[], { path, terminal }: { readonly path: string; readonly terminal: boolean }) {
    const config = await readFile(join(this.#parts.containers.directory(id), "config.json"), "utf8");
    const own = (JSON.parse(config) as OciConfig).process;
    await writeFile(path, JSON.stringify(toExecProcess(own, command, terminal)), { mode: 0o600 });
  }
  async #onTerminal(id: string, command: readonly string[], streams: ProcessStreams): Promise<RunningProcess> {
    const { containers, program, conmon } = this.#parts;
    this.#running(id);
    const sizes = new Sizes(streams);
    const directory = join(containers.directory(id), `${SESSION}${randomName()}`);
    await mkdir(directory, { mode: 0o700 });
    await this.#writeProcess(id, command, { path: join(directory, "process.json"), terminal: true });
    const terminal = await startTerminal({ containerId: id, directory, program, conmon });
    sizes.tell(terminal);
    return { child: terminal.bridge, ended: terminal.ended, kill: terminal.kill };
  }
  async #spawn(id: string, command: readonly string[]): Promise<RunningProcess & { readonly hasStarted: () => boolean }> {
    const { containers, program } = this.#parts;
    this.#running(id);
    const file = join(containers.directory(id), `exec-${randomName()}`);
    await this.#writeProcess(id, command, { path: file, terminal: false });
    const pidFile = `${file}.pid`;
    const args = [...program.arguments, "exec", "--process", file, "--pid-file", pidFile, id];
    const removeFiles = (): Promise<unknown> => Promise.all([file, pidFile].map((path) => rm(path, { force: true })));
    const child = await startProgram(program.path, args, { stdio: "pipe" }).catch((error: unknown) =>
      removeFiles().then(() => Promise.reject(error)),
    );
    let hasStarted = false;
    const ended = endOf(child).finally(() => {
      hasStarted = existsSync(pidFile);
      return removeFiles();
    });
    return { child, kill: () => killInside(child, pidFile), ended, hasStarted: () => hasStarted || existsSync(pidFile) };
  }
}

interface RunningProcess {
  readonly child: Child;
  /** Resolves with the exit code, after all output. */
  readonly ended: Promise<number>;
  kill(): void;
}

/**
 * Calls `expire` when a command has run for `timeoutMs`. As in containerd, the time that the runtime program needs to start it does not count:
 * on a busy node that alone can exceed a probe's default timeout of one second.
 */
function afterStart(clock: Clock, hasStarted: () => boolean, timeoutMs: number, expire: () => void): Pick<Timer, "cancel"> {
  const startDeadlineMs = clock.monotonicMs() + START_MS_MAX;
  let timer: Timer;
  const poll = (): void => {
    const isStarting = !hasStarted() && clock.monotonicMs() < startDeadlineMs;
    timer = isStarting ? clock.after(START_POLL_MS, poll) : clock.after(timeoutMs, expire);
  };
  poll();
  return { cancel: () => timer.cancel() };
}

/** The runtime program cannot pass SIGKILL on, so the process in the container gets it, and the program ends with it. */
function killInside(child: Child, pidFile: string): void {
  const inside = identify(readNumber(pidFile));
  if (inside === undefined) signalChild(child, "SIGKILL");
  else signal(inside, "SIGKILL");
}
function readNumber(path: string): number {
  try {
    return Number(readFileSync(path, "utf8"));
  } catch {
    return 0;
  }
}

function endOf(child: Child): Promise<number> {
  return new Promise((resolve, reject) => {
    child.once("error", (error) => reject(new CriError("unknown", error.message, { cause: error })));
    child.once("close", (code) => resolve(code ?? SIGNAL_CODE + SIGKILL));
  });
}

/** The sizes of a terminal: the first one may arrive before the terminal is there. */
class Sizes {
  #last: readonly [columns: number, rows: number] | undefined;
  #terminal: Terminal | undefined;
  constructor(streams: ProcessStreams) {
    streams.onResize(({ width, height }) => {
      this.#last = [width, height];
      this.#terminal?.resize(...this.#last);
    });
  }
  tell(terminal: Terminal): void {
    if (this.#last !== undefined) terminal.resize(...this.#last);
    this.#terminal = terminal;
  }
}

function connectInput(input: Readable | undefined, stdin: Writable): void {
  // The process may end without reading all.
  stdin.on("error", () => {});
  if (input === undefined) stdin.end();
  else input.pipe(stdin);
}
/** What is not wanted is read all the same: the process would wait for ever otherwise. */
function connectOutput(from: Readable | null, output: Writable | undefined): void {
  if (output === undefined) from?.resume();
  else from?.pipe(output, { end: false });
}
function collect(stream: Readable | null): () => Bytes {
  const parts: Bytes[] = [];
  let bytes = 0;
  stream?.on("data", (part: Bytes) => {
    if (bytes < SYNC_OUTPUT_BYTES_MAX) parts.push(part.subarray(0, SYNC_OUTPUT_BYTES_MAX - bytes));
    bytes += part.length;
  });
  return () => concatBytes(parts);
}
