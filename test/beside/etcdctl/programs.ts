// Runs one line with the real etcdctl, or with Trimast's.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { Readable } from "node:stream";
import { runEtcdctl } from "../../../src/compat/etcdctl/index.ts";
import { fromLatin1, latin1 } from "../../../src/lib/base/index.ts";
import type { Line } from "./generate.ts";

export const TRIMAST = resolve("dist/trimast.js");
const COMMAND_MS_MAX = 30_000;

export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Node.js cannot pass bytes that are not UTF-8 to a program, but a shell can. The dot protects a final line feed. */
function toScript(args: readonly string[]): string {
  const octal = (arg: string): string => Array.from(arg, (byte) => `\\${byte.charCodeAt(0).toString(8).padStart(3, "0")}`).join("");
  const append = (arg: string): string =>
    /^[\w=/.:-]*$/.test(arg) ? `set -- "$@" '${arg}'` : `a=$(printf '${octal(arg)}.'); set -- "$@" "\${a%.}"`;
  return [...args.map(append), 'exec "$@"'].join("\n");
}

export async function runAsProcess(command: readonly string[], { args, input = "", env, isInterrupted }: Line): Promise<Ended> {
  const options = { env: { PATH: process.env["PATH"], HOME: process.env["HOME"], ...env }, timeout: COMMAND_MS_MAX };
  const child = spawn("sh", ["-c", toScript(args), "sh", ...command], options);
  const printed = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) child[name].on("data", (chunk: Buffer) => (printed[name] += latin1(chunk)));
  if (isInterrupted) child.stdout.once("data", () => child.kill("SIGINT"));
  child.stdin.on("error", () => {}).end(fromLatin1(input));
  const [code] = await once(child, "close");
  return { code, ...printed };
}

export async function runInThisProcess({ args, input = "", env, isInterrupted }: Line): Promise<Ended> {
  const printed = { stdout: "", stderr: "" };
  const stop = new AbortController();
  const code = await runEtcdctl(args, {
    program: "etcdctl",
    variables: { PATH: process.env["PATH"], ...env },
    openInput: () => Readable.from([fromLatin1(input)]),
    writeOutput(bytes) {
      printed.stdout += latin1(bytes);
      if (isInterrupted) stop.abort();
    },
    complain: (text) => (printed.stderr += `${text}\n`),
    listenForStop: () => stop.signal,
  });
  return { code, ...printed };
}

/** Returns the command that starts Trimast through a link with the name `etcdctl`. */
export function linkEtcdctl(folder: string): readonly string[] {
  symlinkSync(TRIMAST, join(folder, "etcdctl"));
  return [process.execPath, join(folder, "etcdctl")];
}
