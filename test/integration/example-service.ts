import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { expect } from "vitest";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";

const NAMES = ["a", "b", "c"];

/** Runs the replicated service of docs/libraries/kv.md in three processes. It kills and restarts the leader, and then pauses its successor. */
export async function playService(program: string, cwd: string): Promise<void> {
  const peers = (await freePorts(NAMES.length)).map((port, at) => `${NAMES[at]}=127.0.0.1:${port}`);
  const running = new Map<string, ChildProcess>();
  const counts: { readonly name: string; readonly count: number }[] = [];
  const lines: string[] = [];
  const start = (name: string): void => {
    const child = spawn(process.execPath, [program, name, ...peers], { cwd });
    running.set(name, child);
    child.stderr.on("data", (text) => lines.push(`${name}: ${text}`));
    createInterface(child.stdout).on("line", (line) => {
      if (line.startsWith("count ")) counts.push({ name, count: Number(line.slice("count ".length)) });
      else lines.push(line);
    });
  };
  const kill = async (child: ChildProcess | undefined): Promise<void> => {
    await stopProcess(child);
  };
  const counterBesides = (gone: string): Promise<string> => {
    const from = counts.length;
    return until(`another than "${gone}" counts`, () => counts.slice(from).filter(({ name }) => name !== gone)[4]?.name);
  };
  try {
    for (const name of NAMES) start(name);
    const first = await counterBesides("");
    await kill(running.get(first));
    const second = await counterBesides(first);
    await until("the watch reports the expired lease", () => lines.includes(`gone alive/${first}`));
    start(first);
    running.get(second)?.kill("SIGSTOP");
    await counterBesides(second);
    running.get(second)?.kill("SIGCONT");
    await counterBesides(second);
    expect(new Set(counts.map(({ count }) => count)).size).toBe(counts.length);
    expect([...running.values()].map((child) => child.exitCode)).toEqual([null, null, null]);
  } catch (cause) {
    throw new Error(`${String(cause)}\n${lines.join("\n")}`, { cause });
  } finally {
    await Promise.all([...running.values()].map(kill));
  }
}
