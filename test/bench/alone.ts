import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { resolve } from "node:path";
import { isIsolated, MARK } from "../chaos/sick/isolated.ts";
import type { Row, Summary } from "./table.ts";

/** Of the machine that the namespace is. */
export const ADDRESS = "192.0.2.1";

/** Runs a bench in a network of its own, which services and their rules may change: this program once more, as root. */
export async function aloneInNetwork(name: string, bench: () => Promise<Row[]>): Promise<Row[]> {
  if (!isIsolated) return outside(name);
  for (const command of [
    "link set lo up",
    "link add eth0 type veth peer name eth1",
    `address add ${ADDRESS}/24 dev eth0`,
    "link set eth0 up",
    "link set eth1 up",
    "route add default via 192.0.2.254",
  ])
    execFileSync("ip", command.split(" "));
  return bench();
}
async function outside(name: string): Promise<Row[]> {
  const flags = process.argv.slice(2).filter((arg, i, all) => arg.startsWith("--") || all[i - 1]?.startsWith("--"));
  const args = ["--net", "--", process.execPath, process.argv[1] ?? "", name, ...flags, "--json"];
  const child = spawn("unshare", args, { env: { ...process.env, [MARK]: "1" }, stdio: ["ignore", "pipe", "inherit"] });
  let text = "";
  child.stdout.on("data", (part: Buffer) => (text += part.toString()));
  const code = await new Promise((resolve) => child.once("close", resolve));
  if (code !== 0) throw new Error(`${name}: the measuring program ended with ${code}`);
  const { results } = JSON.parse(text) as { readonly results: readonly [{ readonly rows: readonly Summary[] }] };
  return results[0].rows.map(({ runs, note, ...row }) => ({
    ...{ name: row.name, unit: row.unit, better: row.better === "higher" ? "higher" : "lower", ours: runs.ours, peer: runs.peer },
    ...(note === undefined ? {} : { note }),
  }));
}

const PROGRAM = resolve("dist/trimast.js");
/** A node of ours that runs containers, on this machine. */
export function startNode(kubeconfig: string, root: string): ChildProcess {
  const place = ["--name", "ours", "--address", ADDRESS, "--root-dir", root];
  return spawn(process.execPath, [PROGRAM, "node", "--kubeconfig", kubeconfig, "--runtime", "containers", ...place], { stdio: "ignore" });
}
export async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null) throw new Error(`a program that is measured ended by itself, with ${child.exitCode}`);
  const gone = new Promise((done) => child.once("exit", done));
  child.kill();
  await gone;
}
