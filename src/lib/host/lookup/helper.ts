import type { Socket } from "node:net";
import { basename, parse } from "node:path";
import { type Child, signalChild, startChild } from "../programs/index.ts";
import { HELPER_PROGRAM, type Outcome, type Query, type Reply } from "./helper-program.ts";
import { HELPER_IDLE_MS, HELPER_LOOKUPS_MAX, HELPER_PING_MS, HELPER_PINGS_MAX } from "./limits.ts";

/** Under Bun, Deno or Electron, and in a single executable application, the executable is not Node.js and could start the application again. */
export const canStartHelper = (): boolean =>
  basename(process.execPath).startsWith("node") && !("Bun" in globalThis || "Deno" in globalThis);

function startHelperProcess(): Child {
  // The resolver's variables, such as RES_OPTIONS, must reach the helper. The application's preloads and inspector must not.
  const { NODE_OPTIONS: _, ...inherited } = process.env;
  const env = { ...inherited, UV_THREADPOOL_SIZE: String(2 * HELPER_LOOKUPS_MAX), MALLOC_ARENA_MAX: "1" };
  const cwd = parse(process.execPath).root;
  return startChild(process.execPath, ["-e", HELPER_PROGRAM], { env, cwd, stdio: ["pipe", "pipe", "ignore"], windowsHide: true });
}

/** A child process that calls getaddrinfo in its own thread pool. It keeps its parent alive only while a lookup is pending. */
export class Helper {
  readonly #input: Socket;
  readonly #output: Socket;
  readonly #pending = new Map<number, (outcome: Outcome | undefined) => void>();
  readonly #idleTimer: NodeJS.Timeout;
  readonly #child: Child;
  #pingTimer: NodeJS.Timeout | undefined;
  #unansweredPings = 0;
  #lastId = 0;
  #partialLine = "";
  /** A helper prints a line when it has started. */
  hasStarted = false;
  hasEnded = false;

  /** Throws if the process may not start others, or has no file descriptors left. */
  constructor() {
    const child = startHelperProcess();
    this.#child = child;
    child.unref();
    this.#input = (child.stdin as Socket).unref();
    this.#output = (child.stdout as Socket).setEncoding("utf8");
    const end = (): void => this.#end();
    child.on("error", end);
    this.#input.on("error", end);
    this.#output.on("error", end).on("close", end);
    this.#output.on("data", (text: string) => this.#receive(text));
    this.#idleTimer = setTimeout(() => this.#pending.size === 0 && end(), HELPER_IDLE_MS).unref();
  }

  get isFull(): boolean {
    return this.#pending.size >= HELPER_LOOKUPS_MAX;
  }

  /** Resolves to undefined if the helper ends before it replies. */
  ask(query: Query): Promise<Outcome | undefined> {
    return new Promise((resolve) => {
      const id = ++this.#lastId;
      this.#pending.set(id, resolve);
      this.#output.ref();
      this.#pingTimer ??= setInterval(() => this.#ping(), HELPER_PING_MS).unref();
      this.#input.write(`${JSON.stringify({ id, ...query })}\n`);
    });
  }

  /** A lookup may be slow, but a helper echoes an empty line at once. Pings are counted, because this process may have been paused too. */
  #ping(): void {
    if (this.#unansweredPings++ < HELPER_PINGS_MAX) return void this.#input.write("\n");
    signalChild(this.#child, "SIGKILL");
    this.#end();
  }

  #receive(text: string): void {
    this.#unansweredPings = 0;
    this.hasStarted = true;
    const lines = (this.#partialLine + text).split("\n");
    this.#partialLine = lines.pop() ?? "";
    for (const reply of lines.flatMap(parseReply)) {
      this.#pending.get(reply.id)?.(reply);
      this.#pending.delete(reply.id);
    }
    if (this.#pending.size > 0) return;
    clearInterval(this.#pingTimer);
    this.#pingTimer = undefined;
    this.#output.unref();
    this.#idleTimer.refresh();
  }

  #end(): void {
    this.hasEnded = true;
    clearTimeout(this.#idleTimer);
    clearInterval(this.#pingTimer);
    this.#input.destroy();
    this.#output.destroy();
    for (const resolve of this.#pending.values()) resolve(undefined);
    this.#pending.clear();
  }
}

/** An NSS module may print to the helper's output too, so other lines are skipped. */
function parseReply(line: string): readonly Reply[] {
  try {
    return [JSON.parse(line.slice(line.indexOf('{"id":'))) as Reply].filter((reply) => reply.id > 0);
  } catch {
    return [];
  }
}
