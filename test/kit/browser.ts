import { execFile, execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { STARTED_MS_MAX } from "./etcd.ts";

const PAGE_MS_MAX = 120_000;
/** Nothing but the page: every other connection would leave this machine. */
const QUIET = [
  ...["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking"],
  ...["--disable-component-update", "--disable-sync", "--disable-default-apps", "--disable-extensions"],
];

/** CHROMIUM, or one on the path; undefined when there is none. */
export function browserProgram(): string | undefined {
  for (const program of [process.env["CHROMIUM"], "chromium", "chromium-browser", "google-chrome"]) {
    if (program === undefined) continue;
    try {
      execFileSync(program, ["--version"], { timeout: STARTED_MS_MAX, stdio: "pipe" });
      return program;
    } catch {}
  }
  return undefined;
}

/** Opens a page in a real browser that resolves `names` to loopback and no other name at all; what its document is in the end. */
export async function openPage(program: string, url: string, names: readonly string[]): Promise<string> {
  const profile = mkdtempSync(join(tmpdir(), "trimast-browser-"));
  const rules = [...names.map((name) => `MAP ${name} 127.0.0.1`), "MAP * ~NOTFOUND", "EXCLUDE 127.0.0.1"].join(", ");
  // Chromium as root wants to be told that it may; people's own runs do not need it.
  const asRoot = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const args = [...QUIET, ...asRoot, `--user-data-dir=${profile}`, `--host-resolver-rules=${rules}`, "--timeout=20000", "--dump-dom", url];
  try {
    return (await promisify(execFile)(program, args, { timeout: PAGE_MS_MAX, maxBuffer: 16 * 1024 * 1024 })).stdout;
  } finally {
    rmSync(profile, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
  }
}
