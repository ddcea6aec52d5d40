import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { utf8 } from "../../../src/lib/base/index.ts";
import type { Log } from "../../../src/lib/host/index.ts";
import { createNodeDisk } from "../../../src/lib/host/node/index.ts";
import { type LevelBackend, openLevelBackend } from "../../../src/store/backend/index.ts";
import { meta } from "../../conformance/backend.ts";
import { copyAsKilled } from "./killed.ts";

function recordingLog(lines: string[]): Log {
  const note = (line: string) => {
    lines.push(line);
  };
  return { debug: note, info: note, warn: note, error: note, with: () => recordingLog(lines) };
}

/** Creates a backend directory that is removed after the test. With `copyOf`, it is a copy as a crash would leave it. */
export async function place(copyOf?: string) {
  const root = mkdtempSync(join(tmpdir(), "trimast-backend-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  if (copyOf !== undefined) copyAsKilled(copyOf, root);
  const disk = await createNodeDisk(root);
  const nativeDirectory = join(root, "m1/backend");
  const lines: string[] = [];
  const open = (): Promise<LevelBackend> => openLevelBackend({ disk, directory: "m1/backend", nativeDirectory, log: recordingLog(lines) });
  return { root, disk, nativeDirectory, lines, open, path: (name: string) => join(nativeDirectory, name) };
}

export async function filled(open: () => Promise<LevelBackend>, checkpoints = 6): Promise<LevelBackend> {
  const backend = await open();
  for (let at = 1; at <= checkpoints; at++) {
    for (let n = 0; n < 50; n++) backend.put(`r${String(at * 100 + n)}`, utf8(`value ${at}.${n} ${"x".repeat(n)}`));
    backend.put("state", utf8(`at ${at}`));
    if (at > 2) backend.delete(`r${(at - 1) * 100 + 7}`);
    await backend.checkpoint(meta(at, `s${at}`));
  }
  return backend;
}

/** Lists the name, modification time and content hash of everything below `root`. */
export function fingerprint(root: string): readonly string[] {
  return [".", ...readdirSync(root, { recursive: true, encoding: "utf8" }).sort()].map((name) => {
    const path = join(root, name);
    const stats = statSync(path);
    return `${name} ${stats.mtimeMs} ${stats.isFile() ? createHash("sha1").update(readFileSync(path)).digest("hex") : ""}`;
  });
}
