import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";

interface Step {
  readonly command: string;
  readonly exit: number;
  /** Excerpts of the output, in order. */
  readonly lines: readonly string[];
}

const PATIENCE = { timeout: 150_000, interval: 250 };
/** These commands read what a program in the background writes, so a reader would repeat them. */
const READS_LOG = /^(head|grep) /;

function stepsIn(block: string): Step[] {
  return block
    .split(/^\$ /m)
    .slice(1)
    .map((part) => {
      const [first = "", ...lines] = part.trimEnd().split("\n");
      const [command = "", exit = "0"] = first.split("# exits with ");
      return { command: command.trim(), exit: Number(exit), lines };
    });
}

/** Names of masters, pids, terms and times differ from run to run. All other numbers must be the same. */
const withoutChance = (text: string): string => text.replace(/(\bm|pid |term |t=\+)\d+/g, "$1N").replace(/ +/g, " ");

function missingIn(output: string, { lines }: Step): string[] {
  let rest = withoutChance(output);
  return lines
    .flatMap((line) => withoutChance(line).split("..."))
    .filter((excerpt) => {
      const at = rest.indexOf(excerpt.trim());
      if (at >= 0) rest = rest.slice(at + excerpt.trim().length);
      return at < 0;
    });
}

/** Follows a page of the guide in a project that has installed the package. Its clusters get free ports instead of the usual ones. */
export async function followGuide(page: string, project: string): Promise<void> {
  const env: NodeJS.ProcessEnv = { ...process.env, TRIMAST_PORTS: "auto", NO_COLOR: "1" };
  // npx would only add a start of npm to each command.
  const start = (command: string) =>
    spawn("sh", ["-c", `exec 2>&1; exec ${command.replace(/^npx /, "node_modules/.bin/")}`], { cwd: project, env });
  const run = async (command: string) => {
    const child = start(command);
    const [chunks, [exit]] = await Promise.all([child.stdout.toArray(), once(child, "close")]);
    return { exit, output: Buffer.concat(chunks).toString() };
  };
  const background: ChildProcess[] = [];
  onTestFinished(async () => {
    for (const child of background) child.kill("SIGKILL");
    for (const folder of [".trimast", "restored"])
      if (existsSync(join(project, folder))) await run(`npx trimast reset --yes --data-dir ${folder}`);
  });

  const text = readFileSync(page, "utf8");
  for (const [, name = "", code = ""] of text.matchAll(/^```js title="(.+)"\n([\s\S]*?)^```$/gm)) writeFileSync(join(project, name), code);
  const steps = [...text.matchAll(/^```console\n([\s\S]*?)^```$/gm)].flatMap(([, block = ""]) => stepsIn(block));
  expect(steps).not.toEqual([]);
  let endpoints: string | undefined;
  for (const step of steps) {
    const { command } = step;
    if (command.startsWith("export ETCD_ENDPOINTS=")) env["ETCD_ENDPOINTS"] = endpoints;
    else if (command.endsWith("&")) background.push(start(command.slice(0, -1)));
    else if (READS_LOG.test(command))
      await expect.poll(async () => (await run(command)).output.trim().split("\n"), PATIENCE).toEqual(step.lines);
    else {
      const { exit, output } = await run(command);
      expect({ exit, missing: missingIn(output, step) }, `${command}\n${output}`).toEqual({ exit: step.exit, missing: [] });
      endpoints ??= / etcd +(\S+)/.exec(output)?.[1];
    }
  }
}
