import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import type { Plan } from "./plan.ts";

/** Requests of one curl process, all on one connection. */
const BATCH = 500;
const EXAMPLES = 3;

export interface Outcome {
  readonly lost: number;
  readonly examples: readonly string[];
}

/** Makes the requests of a plan in turn with curl, each batch in a process of its own. */
export async function runCurl(
  plan: Plan,
  { file, count, version }: { file: string; count: number; version: "1.1" | "2" },
): Promise<Outcome> {
  const bodies = new Map(
    [...new Set(plan.requests.map(({ body }) => body))].map((body, i) => {
      if (body === "") return [body, ""];
      writeFileSync(`${file}.${version}.${i}`, body);
      return [body, `data-binary = "@${file}.${version}.${i}"\n`];
    }),
  );
  const protocol = version === "1.1" ? "http1.1" : "http2";
  const tls = plan.ca === "" ? "" : `cacert = "${plan.ca}"\ncert = "${plan.cert}"\nkey = "${plan.key}"\n`;
  const lost: string[] = [];
  for (let from = 0; from < count; from += BATCH) {
    const indexes = Array.from({ length: Math.min(BATCH, count - from) }, (_, i) => (from + i) % plan.requests.length);
    const sections = indexes.map((i) => {
      const { method, path, body } = plan.requests[i] as Plan["requests"][number];
      const about = `request = "${method}"\nurl = "${plan.base}${path}"\nheader = "content-type: application/json"\noutput = "/dev/null"\n`;
      return `silent\n${protocol}\n${tls}${about}${bodies.get(body)}write-out = "%{http_code} %{size_download}\\n"\n`;
    });
    const lines = (await outputOf("curl", ["--config", "-"], { input: sections.join("next\n"), timeout: patienceMs(BATCH) })).split("\n");
    for (const [n, i] of indexes.entries()) {
      const { method, path, bytesMin } = plan.requests[i] as Plan["requests"][number];
      const [code, bytes] = (lines[n] ?? "").split(" ");
      if (code !== "200" || Number(bytes) < bytesMin) lost.push(`${method} ${path}: ${lines[n] || "no answer"}`);
    }
  }
  return { lost: lost.length, examples: lost.slice(0, EXAMPLES) };
}

/** A client that hangs is ended after so long, and what it did not answer for is lost. All share one master, on a machine that may be busy. */
const LEAST_MS = 300_000;
const REQUEST_MS_MAX = 50;
export const patienceMs = (requests: number): number => LEAST_MS + requests * REQUEST_MS_MAX;

/** What a program wrote, whatever its exit status: curl's tells of its last request alone. */
export function outputOf(
  program: string,
  args: readonly string[],
  { input = "", timeout }: { input?: string; timeout: number },
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"], timeout, killSignal: "SIGKILL" });
    const parts: Buffer[] = [];
    child.stdout.on("data", (part: Buffer) => parts.push(part));
    child.on("error", reject);
    child.on("close", () => resolve(Buffer.concat(parts).toString("utf8")));
    child.stdin.on("error", () => {});
    child.stdin.end(input);
  });
}
