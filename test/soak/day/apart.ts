import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Lan } from "../../kit/machines.ts";
import { missingForNodeCluster } from "../../kit/node-cluster.ts";
import { testImage } from "../../node/containers/machine.ts";
import type { DayOptions, DayReport } from "./run.ts";

/** Handed to `process.ts`. */
export interface ProcessOptions extends Omit<DayOptions, "progress" | "signal"> {
  /** Archive of the image that pods run; none: no containers can run here. */
  readonly image?: string;
}

/** Plays a day in a process of its own: on a machine of its own if containers can run, since services and pods get addresses there. */
export async function playDayApart({ progress = () => {}, signal, ...options }: DayOptions): Promise<DayReport> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-day-"));
  const lan = missingForNodeCluster() === undefined ? new Lan(directory) : undefined;
  try {
    const image = join(directory, "image.tar");
    if (lan !== undefined) writeFileSync(image, testImage());
    lan?.add("day", "10.79.3.1");
    const args: ProcessOptions = { ...options, ...(lan === undefined ? {} : { image }) };
    const script = [process.execPath, resolve("test/soak/day/process.ts"), JSON.stringify(args)];
    return JSON.parse(await outputOf(lan?.inside("day", script) ?? script, { progress, signal })) as DayReport;
  } finally {
    await lan?.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

interface Followed {
  readonly progress: (text: string) => void;
  readonly signal: AbortSignal | undefined;
}
function outputOf([program = "", ...args]: readonly string[], { progress, signal }: Followed): Promise<string> {
  return new Promise((done, fail) => {
    const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
    signal?.addEventListener("abort", () => child.kill("SIGINT"));
    let out = "";
    child.stdout.on("data", (text: Buffer) => {
      out += text.toString();
    });
    child.stderr.on("data", (text: Buffer) => progress(text.toString().trimEnd()));
    child.on("error", fail);
    child.on("close", (code) => (code === 0 ? done(out) : fail(new Error(`the day ended with code ${code}`))));
  });
}
