import { once } from "node:events";
import { readdir, readFile, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import type { Duplex, Readable, Writable } from "node:stream";
import { identify, type ProcessRef, signal } from "../../lib/host/process/index.ts";
import { type Child, type PipedChild, signalChild, startProgram } from "../../lib/host/programs/index.ts";
import { CriError } from "../cri/api/index.ts";
import { connected, startBridge } from "./bridge.ts";
import {
  ANSWER_DESCRIPTOR,
  type ConmonDirectories,
  conmonEnvironment,
  parseAnswer,
  supervisorArguments,
  tellSupervisor,
  whyOf,
} from "./conmon.ts";
import type { OciProgram } from "./oci-program.ts";

interface TerminalSession {
  readonly containerId: string;
  /** Its own directory below the container's. Has `process.json`, and gets conmon's files; removed at the end. */
  readonly directory: string;
  readonly program: OciProgram;
  readonly conmon: ConmonDirectories;
}
export interface Terminal {
  /** Its streams are the terminal's. */
  readonly bridge: PipedChild;
  /** Resolves with the exit code, after all output. */
  readonly ended: Promise<number>;
  resize(columns: number, rows: number): void;
  kill(): void;
}

const [CONNECTABLE, GO] = [4, 5];
const START_MS = 30_000;

/**
 * Starts a process on a terminal of its own. conmon makes the terminal before the process begins: a shell remembers how it found its terminal, and brings it
 * back after each command, so it cannot be put right later.
 */
export async function startTerminal(session: TerminalSession): Promise<Terminal> {
  const { directory, program, conmon, containerId } = session;
  const file = (name: string): string => join(directory, name);
  const link = basename(directory);
  const remove = async (): Promise<void> => {
    await rm(join(conmon.sockets, link), { force: true });
    await rm(directory, { recursive: true, force: true });
  };
  const exec = ["--exec", "--exec-attach", "--exec-process-spec", file("process.json"), "-t", "-i"];
  const places = { bundle: directory, link, exits: directory, sockets: conmon.sockets };
  try {
    const child = await startProgram(conmon.conmon, [...supervisorArguments(containerId, program, places), "-l", "none", ...exec], {
      cwd: directory,
      env: {
        ...conmonEnvironment(),
        _OCI_SYNCPIPE: `${ANSWER_DESCRIPTOR}`,
        _OCI_ATTACHPIPE: `${CONNECTABLE}`,
        _OCI_STARTPIPE: `${GO}`,
      },
      stdio: ["ignore", "ignore", "ignore", "pipe", "pipe", "pipe"],
    });
    const answers = answersOf(child);
    const go = child.stdio[GO] as Writable;
    go.on("error", () => {});
    go.write("1");
    await Promise.race([
      once(child.stdio[CONNECTABLE] as Readable, "data", { signal: AbortSignal.timeout(START_MS) }),
      once(child, "close"),
    ]);
    // Paths of sockets are short, so the program is started beside it.
    const bridge = await startBridge("attach", ["attach", "1"], { cwd: directory });
    const left = once(bridge, "close");
    await connected(bridge);
    go.write("1");
    const { data = -1, message = "" } = parseAnswer(await answers.next());
    if (data <= 0) {
      signalChild(bridge, "SIGKILL");
      throw new CriError("unknown", whyOf(message));
    }
    const ended = answers.next().then(async (text) => {
      await left;
      await remove();
      return parseAnswer(text).data ?? KILLED;
    });
    const resize = (columns: number, rows: number): void => void tellSupervisor(directory, `1 ${rows} ${columns}\n`).catch(() => {});
    // Now, so that a later process with the same number never gets the signal.
    const inside = identify(data);
    return { bridge, ended, resize, kill: () => kill(inside) };
  } catch (error) {
    await remove();
    throw error;
  }
}
const KILLED = 137;

function kill(process: ProcessRef | undefined): void {
  if (process !== undefined) signal(process, "SIGKILL");
}

/** conmon writes a line when the process runs, and one when it has ended. "" when there is none any more. */
function answersOf(child: Child): { next(): Promise<string> } {
  const lines = createInterface({ input: child.stdio[ANSWER_DESCRIPTOR] as Duplex })[Symbol.asyncIterator]();
  return { next: () => lines.next().then(({ value, done }) => (done === true ? "" : value)) };
}

/** Ends the terminal sessions of an earlier node process: no client is connected to them any more. */
export async function removeTerminals(containerDirectory: string, containerId: string, sockets: string): Promise<void> {
  for (const name of await readdir(containerDirectory)) {
    if (!name.startsWith(SESSION)) continue;
    const directory = join(containerDirectory, name);
    const pid = Number(await readFile(join(directory, "pid"), "utf8").catch(() => "0"));
    // After a restart of the machine the number may be another process's.
    const groups = pid > 0 ? await readFile(`/proc/${pid}/cgroup`, "utf8").catch(() => "") : "";
    if (groups.includes(containerId)) kill(identify(pid));
    await rm(join(sockets, name), { force: true });
    await rm(directory, { recursive: true, force: true });
  }
}
/** Begins the names of sessions' directories. */
export const SESSION = "terminal-";
