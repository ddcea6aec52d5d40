import { constants } from "node:fs";
import { mkdir, open, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { identify, type ProcessRef } from "../../lib/host/process/index.ts";
import { startProgram } from "../../lib/host/programs/index.ts";
import type { OciProgram } from "./oci-program.ts";

export interface SupervisedContainer {
  readonly id: string;
  /** Has config.json, and gets conmon's files. */
  readonly bundle: string;
  /** undefined: no log. */
  readonly logPath: string | undefined;
  readonly stdin: boolean;
  readonly stdinOnce: boolean;
  readonly tty: boolean;
}

export interface CreatedContainer {
  /** Its first process, which waits to be started. */
  readonly process: ProcessRef;
  readonly supervisor: ProcessRef | undefined;
}

/** A container could not be created; the message is the runtime program's. */
export class StartError extends Error {
  override readonly name = "StartError";
}

const CREATE_MS = 120_000;
const ANSWER_BYTES_MAX = 64 * 1024;

/**
 * Starts conmon, which creates the container, holds its terminal and writes its log and exit code. It takes 2 MB, and is no child of this process,
 * so that the container goes on without it. Resolves when the container is created but does not run yet.
 */
export async function superviseContainer(
  container: SupervisedContainer,
  program: Pick<OciProgram, "path" | "arguments">,
  directories: ConmonDirectories,
): Promise<CreatedContainer> {
  for (const directory of [directories.exits, directories.sockets]) await mkdir(directory, { recursive: true });
  const child = await startProgram(directories.conmon, conmonArguments(container, program, directories), {
    cwd: container.bundle,
    env: { ...conmonEnvironment(), _OCI_SYNCPIPE: `${ANSWER_DESCRIPTOR}` },
    stdio: ["ignore", "ignore", "ignore", "pipe"],
    detached: true,
  }).catch((error: Error) => Promise.reject(new StartError(error.message, { cause: error })));
  const answer = await readAnswer(child.stdio[ANSWER_DESCRIPTOR] as Readable);
  const { data = -1, pid = data, message = "" } = parseAnswer(answer);
  const created = pid > 0 ? identify(pid) : undefined;
  if (created === undefined) throw new StartError(whyOf(message));
  return { process: created, supervisor: identify(Number(await readFile(`${container.bundle}/conmon.pid`, "utf8"))) };
}
/** Where conmon writes what became of it, one line of JSON at a time. */
export const ANSWER_DESCRIPTOR = 3;

export interface ConmonDirectories {
  /** The program's path. */
  readonly conmon: string;
  /** Gets a file with the exit code for each container that ends. */
  readonly exits: string;
  readonly sockets: string;
}

interface SupervisorPlaces extends Pick<ConmonDirectories, "exits" | "sockets"> {
  readonly bundle: string;
  /** Names the link to `bundle` among the sockets, whose paths are short. */
  readonly link: string;
}
/** Arguments that conmon gets for every process that it supervises. */
export function supervisorArguments(
  id: string,
  program: Pick<OciProgram, "path" | "arguments">,
  { bundle, link, exits, sockets }: SupervisorPlaces,
): readonly string[] {
  return [
    ...["--api-version", "1", "-c", id, "-u", link, "-n", id, "-b", bundle],
    ...["-r", program.path, ...program.arguments.flatMap((argument) => ["--runtime-arg", argument])],
    ...["-p", `${bundle}/pid`, "-P", `${bundle}/conmon.pid`, "--exit-dir", exits, "--socket-dir-path", sockets],
    // A sync after each container's end costs more than its last lines are worth.
    "--no-sync-log",
  ];
}

function conmonArguments(
  container: SupervisedContainer,
  program: Pick<OciProgram, "path" | "arguments">,
  { exits, sockets }: ConmonDirectories,
): readonly string[] {
  const { id, bundle, logPath } = container;
  return [
    ...supervisorArguments(id, program, { bundle, link: id, exits, sockets }),
    ...["-l", logPath === undefined ? "none" : `k8s-file:${logPath}`, "--persist-dir", bundle],
    ...(container.tty ? ["-t"] : []),
    ...(container.stdin ? ["-i", ...(container.stdinOnce ? [] : ["--leave-stdin-open"])] : []),
  ];
}

async function readAnswer(stream: Readable): Promise<string> {
  const timer = setTimeout(() => stream.destroy(new StartError("the container could not be created in time")), CREATE_MS);
  let text = "";
  try {
    for await (const part of stream) {
      text += String(part);
      if (text.includes("\n") || text.length > ANSWER_BYTES_MAX) break;
    }
    return text;
  } finally {
    clearTimeout(timer);
  }
}

/** runc writes lines of its log, of which the last error tells. */
export function whyOf(message: string): string {
  if (message.trim() === "") return "conmon ended without an answer";
  const line = message.split("\n").findLast((one) => one.includes("level=error"));
  const text = line?.slice(line.indexOf('msg="') + "msg=".length);
  try {
    return text === undefined ? message.trim() : String(JSON.parse(text));
  } catch {
    return message.trim();
  }
}
export function parseAnswer(text: string): { readonly data?: number; readonly pid?: number; readonly message?: string } {
  try {
    return JSON.parse(text) as ReturnType<typeof parseAnswer>;
  } catch {
    return {};
  }
}

/** Writes to the control pipe of a supervisor: `1 ROWS COLUMNS` for its terminal, `2 0 0` to open the log anew. */
export async function tellSupervisor(bundle: string, message: string): Promise<void> {
  // Not blocking: a pipe without a reader would be waited for.
  const pipe = await open(join(bundle, "ctl"), constants.O_WRONLY | constants.O_NONBLOCK);
  await pipe.write(message).finally(() => pipe.close());
}

/** Without CHARSET, the option parser of conmon refuses every path that has a letter outside ASCII. */
export const conmonEnvironment = (): NodeJS.ProcessEnv => ({ PATH: process.env["PATH"] ?? "", CHARSET: "UTF-8" });
