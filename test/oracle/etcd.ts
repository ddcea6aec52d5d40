import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { missingNewEtcdctl, missingProgram, NEW_ETCDCTL } from "../kit/missing.ts";
import { DIFFERENCES, PLAYER, SCENARIOS } from "./paths.ts";

const FILES = join(SCENARIOS, "etcd");

interface Excused {
  readonly file: string;
  readonly steps: readonly number[];
  readonly why: string;
}
/** Recorded on one member, and a matter of how many there are. */
export const ALONE: readonly Excused[] = [
  { file: "cluster.a.scn", steps: [3, 14, 15, 17, 22], why: "lists or counts the members" },
  { file: "new-txn.a.scn", steps: [16], why: "lists the members" },
];
/** Steps that need etcdctl 3.`minor` or later. An older one plays the other steps of these files. */
export const NEED_NEW_CLIENT: readonly (Excused & { readonly minor: number })[] = [
  { file: "new-get.a.scn", minor: 6, steps: [3, 4, 8, 9, 10, 13, 20, 21], why: "flags that an older etcdctl lacks" },
  { file: "new-txn.a.scn", minor: 6, steps: [17, 18, 21], why: "commands and fields that an older etcdctl lacks" },
  { file: "new-txn.a.scn", minor: 8, steps: [3, 6, 7, 8, 9, 14, 15, 23], why: "an older etcdctl panics when it compares a lease" },
];

/** Why the oracle cannot be played here; undefined when it can. */
export function missing(): string | undefined {
  return missingProgram("etcdctl", "bash", "curl", "jq", "python3", "openssl");
}

/** These switch authentication on and off: after all others, as they were recorded. */
const LAST = /^(http)?auth\./;

export function etcdFiles(): readonly string[] {
  const files = readdirSync(FILES)
    .filter((f) => f.endsWith(".scn"))
    .sort();
  return [...files.filter((f) => !LAST.test(f)), ...files.filter((f) => LAST.test(f))];
}

/** differences.txt and the steps that this run cannot compare, in the player's format. */
function allowFile(directory: string, members: number): string {
  const excused = [...NEED_NEW_CLIENT.filter(({ minor }) => missingNewEtcdctl(minor) !== undefined), ...(members > 1 ? ALONE : [])];
  const lines = excused.flatMap(({ file, steps, why }) => steps.map((step) => `${file}#${step}  ${why}`));
  const path = join(directory, "allow.txt");
  writeFileSync(path, `${readFileSync(DIFFERENCES, "utf8")}\n${lines.join("\n")}\n`);
  return path;
}

export interface Outcome {
  readonly passed: number;
  readonly failed: number;
  readonly allowed: number;
  /** Step by step what differs; the player's own words. */
  readonly report: string;
}

/** Plays one file against the member at `endpoint`, which leads: some steps look at the leader. */
export async function play(file: string, at: { readonly endpoint: string; readonly members: number }): Promise<Outcome> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-oracle-"));
  const etcdctl = (NEED_NEW_CLIENT.some((each) => each.file === file) ? NEW_ETCDCTL : undefined) ?? "etcdctl";
  const args = [PLAYER, "check", "--etcd", at.endpoint, "--etcdctl", etcdctl];
  args.push("--allow", allowFile(directory, at.members));
  try {
    const report = await run([...args, join(FILES, file)]);
    const count = (pattern: RegExp): number => Number(pattern.exec(report)?.[1] ?? 0);
    const passed = count(/^(\d+) passed/m);
    if (passed === 0 && count(/, (\d+) failed/m) === 0) throw new Error(`the player told nothing: ${report}`);
    return { passed, failed: count(/^\d+ passed, (\d+) failed/m), allowed: count(/^(\d+) differ as allowed/m), report };
  } finally {
    rmSync(directory, { recursive: true, force: true });
    await endLeases(at.endpoint);
  }
}

/** What a file leased ends with it: a lease that ran out later would take its keys, and with that a revision, in the middle of another
 *  file. Refusals are left: the file may have ended with what forbids it. */
async function endLeases(endpoint: string): Promise<void> {
  const api = new RemoteEtcd({ endpoints: [endpoint] });
  const context = { deadlineMonotonicMs: performance.now() + 30_000 };
  try {
    const { leases } = await api.leaseLeases(context);
    await Promise.all(leases.map((id) => api.leaseRevoke(context, id)));
  } catch {
    // See above.
  } finally {
    api.close();
  }
}

function run(args: readonly string[]): Promise<string> {
  return new Promise((done) => {
    execFile(process.execPath, [...args], { maxBuffer: 64 * 1024 * 1024 }, (_error, stdout, stderr) => done(`${stdout}${stderr}`));
  });
}
