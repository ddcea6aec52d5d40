// Times Trimast's etcdctl and etcd's own as whole processes. Both use the same member of etcd, so that only the clients differ.
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { alternate, type BenchOptions } from "./options.ts";
import { fillKeys } from "./processes.ts";
import { leaderOf, startEtcd, whereIs } from "./systems.ts";
import type { Row } from "./table.ts";

const VALUE_BYTES = 100;
const COMMAND_MS_MAX = 120_000;

interface Run {
  readonly ms: number;
  readonly cpuMs: number;
  readonly peakMib: number;
  readonly digest: string;
}

/** The output goes to a file, because a reader in this process would compete for the CPU. */
async function measure(command: readonly string[], file: string): Promise<Run> {
  const output = openSync(file, "w");
  const startMs = performance.now();
  const child = spawn("time", ["-f", "%U %S %M", ...command], { stdio: ["ignore", output, "pipe"] });
  closeSync(output);
  let errors = "";
  child.stderr?.on("data", (text) => (errors += text));
  const [code] = await once(child, "close");
  const ms = performance.now() - startMs;
  const [, user, system, peakKib] = /([\d.]+) ([\d.]+) (\d+)\s*$/.exec(errors) ?? [];
  if (code !== 0 || peakKib === undefined) throw new Error(`${command.join(" ")}: ${errors}`);
  const digest = createHash("sha1").update(readFileSync(file)).digest("hex");
  return { ms, cpuMs: (Number(user) + Number(system)) * 1_000, peakMib: Number(peakKib) / 1_024, digest };
}

/** Half of `--keys` are written. With `--previous`, the last rows have that release of Trimast as their peer. */
export async function etcdctlBench(options: BenchOptions): Promise<Row[]> {
  const { peers } = options;
  if (peers === undefined || !existsSync(join(peers, "etcdctl"))) throw new Error("--peers must name a folder with etcd and etcdctl");
  if (whereIs("time") === undefined) throw new Error("this bench needs GNU time (Debian: time)");
  const programs = { ours: [process.execPath, resolve("dist/trimast.js"), "etcdctl"], peer: [join(peers, "etcdctl")] };
  const keys = Math.ceil(options.keys / 2);
  const all = ["get", "", "--prefix"];
  const commands = {
    "get one key": ["get", "million-00000000"],
    [`get ${keys} keys`]: all,
    [`get ${keys} keys as JSON`]: [...all, "-w", "json"],
    [`get ${keys} keys with --stream`]: [...all, "--stream"],
  };
  const system = await startEtcd(join(peers, "etcd"), { members: 1 });
  const folder = mkdtempSync(join(tmpdir(), "trimast-bench-"));
  try {
    const member = await leaderOf(system);
    options.progress(`writing ${keys} keys of ${VALUE_BYTES} B`);
    await fillKeys(member, keys, VALUE_BYTES);
    const flags = [`--endpoints=${member.endpoint}`, `--command-timeout=${COMMAND_MS_MAX}ms`];
    const compare = async (name: string, sides: typeof programs, args: readonly string[]): Promise<Row[]> => {
      const run = (program: readonly string[]) => measure([...program, ...flags, ...args], join(folder, "output"));
      // The first run is not counted.
      await alternate(sides, 1, run);
      const { ours, peer } = await alternate(sides, options.pairs, run);
      if (new Set([...ours, ...peer].map(({ digest }) => digest)).size > 1) throw new Error(`${name}: the outputs differ`);
      const row = (title: string, unit: string, key: Exclude<keyof Run, "digest">): Row => ({
        name: title,
        unit,
        better: "lower",
        ours: ours.map((one) => one[key]),
        // GNU time rounds a CPU time below 10 ms to zero, which gives no ratio.
        peer: peer.every((one) => one[key] > 0) ? peer.map((one) => one[key]) : [],
      });
      return [row(name, "ms", "ms"), row("- CPU time of the client", "ms", "cpuMs"), row("- its peak memory", "MiB", "peakMib")];
    };
    const rows: Row[] = [];
    for (const [name, args] of Object.entries(commands)) rows.push(...(await compare(name, programs, args)));
    if (options.previous !== undefined) {
      const releases = { ours: programs.ours, peer: [process.execPath, resolve(options.previous, "dist/trimast.js"), "etcdctl"] };
      rows.push(...(await compare("get one key, beside the earlier release", releases, commands["get one key"])));
    }
    return rows;
  } finally {
    await system.stop();
    rmSync(folder, { recursive: true });
  }
}
