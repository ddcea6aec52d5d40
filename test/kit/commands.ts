// Starting Node.js and loading the program costs several times what most commands do. So in each test file, the first use of a command
// gets a process as it does for a user, and its repetitions and refusals share one (command-host.mjs).
import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";
import { stopProcess } from "./processes.ts";

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** A command line that executes the rest of its arguments, for example in a network namespace. */
  readonly wrapper?: readonly string[];
  /** After this time the command is killed, and has no exit code. */
  readonly timeoutMs: number;
  readonly needsOwnProcess?: boolean;
}
export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The process itself is part of what these do: they serve, pass on signals, or read standard input. */
const NEVER_SHARED = "master etcd serve apiserver kube-apiserver run try kubectl node image record".split(" ");
const WITH_SUBCOMMANDS = ["kv", "snapshot", "token", "rotate"];
const HOST = resolve("test/kit/command-host.mjs");
const END_MARK = "\u0004end of command ";
const IDLE_HOSTS_MAX = 6;

/** This is undefined outside of test files, so long runs and benchmarks always start real processes. */
let usedCommands: Set<string> | undefined;
const idleHosts: { readonly key: string; readonly child: ChildProcess }[] = [];

/** Call this before each test file. */
export function shareCommandProcesses(): void {
  if (process.platform === "linux") usedCommands = new Set();
}

export async function stopCommandHosts(): Promise<void> {
  await Promise.all(idleHosts.splice(0).map(({ child }) => stopProcess(child)));
}

function mayShare({ args: [verb = "", subcommand], needsOwnProcess }: Command): boolean {
  if (usedCommands === undefined || needsOwnProcess || NEVER_SHARED.includes(verb)) return false;
  const name = WITH_SUBCOMMANDS.includes(verb) ? `${verb} ${subcommand}` : verb;
  const wasUsed = usedCommands.has(name);
  usedCommands.add(name);
  return wasUsed;
}

function start({ wrapper = [], cwd, env }: Command, args: readonly string[], ...channel: "ipc"[]): ChildProcess {
  const [program = "", ...rest] = [...wrapper, process.execPath, ...args];
  return spawn(program, rest, { cwd, env, stdio: ["ignore", "pipe", "pipe", ...channel] });
}

/** Resolves when the process has ended, or has written the end mark to both outputs. */
function collect(child: ChildProcess, timeoutMs: number): Promise<Ended> {
  const output = { stdout: "", stderr: "" };
  const limit = setTimeout(() => child.kill("SIGKILL"), timeoutMs);
  return new Promise<Ended>((done, fail) => {
    child.on("error", fail).on("close", (code) => done({ code, ...output }));
    for (const name of ["stdout", "stderr"] as const)
      child[name]?.setEncoding("utf8").on("data", (text: string) => {
        output[name] += text;
        const [[stdout = "", code], [stderr = "", sameCode]] = [output.stdout.split(END_MARK), output.stderr.split(END_MARK)];
        if (code?.endsWith("\n") && code === sameCode) done({ code: Number(code), stdout, stderr });
      });
  }).finally(() => {
    clearTimeout(limit);
    child.removeAllListeners("error").removeAllListeners("close");
    for (const stream of [child.stdout, child.stderr]) stream?.removeAllListeners("data");
  });
}

/** Runs a command line of the built program. It does not reject for an exit code. */
export async function runCommand(command: Command): Promise<Ended> {
  const { program, args, cwd = process.cwd(), env = process.env, wrapper, timeoutMs } = command;
  if (!mayShare(command)) return collect(start(command, [program, ...args]), timeoutMs);
  const key = JSON.stringify([program, env, wrapper]);
  const at = idleHosts.findIndex((host) => host.key === key && host.child.connected);
  const child = (at < 0 ? undefined : idleHosts.splice(at, 1)[0]?.child) ?? start(command, [HOST, program, END_MARK], "ipc");
  child.send({ args, cwd });
  const ended = await collect(child, timeoutMs);
  if (child.connected) idleHosts.push({ key, child });
  if (idleHosts.length > IDLE_HOSTS_MAX) idleHosts.shift()?.child.kill("SIGKILL");
  return ended;
}

/** Returns the standard output of a command that must succeed. The error of one that fails has the fields of `Ended`. */
export async function outputOf(command: Command): Promise<string> {
  const ended = await runCommand(command);
  if (ended.code === 0) return ended.stdout;
  throw Object.assign(new Error(`trimast ${command.args.join(" ")}: exit code ${ended.code}\n${ended.stdout}\n${ended.stderr}`), ended);
}
