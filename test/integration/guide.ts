import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, onTestFinished } from "vitest";

interface Step {
  readonly command: string;
  readonly exit: number;
  /** Excerpts of the output, in order. */
  readonly lines: readonly string[];
  /** The reader presses Ctrl-C once the command has printed this. */
  readonly stopAfter: string | undefined;
}

/** Unlike the guide, a reference page describes in prose the state in which an example begins. */
export interface Situation {
  /** These shell commands bring that state about. There is one for each block of the page. */
  readonly before?: readonly string[];
  /** This matches further parts of the output that differ from run to run. It needs the flag `g`. */
  readonly varying?: RegExp;
}

const PATIENCE = { timeout: 150_000, interval: 250 };
/** These commands read what a program in the background writes, so a reader would repeat them. */
const READS_LOG = /^(head|grep) .*\.log\b/;

function stepsIn(block: string): Step[] {
  return block
    .split(/^\$ /m)
    .slice(1)
    .map((part) => {
      const [first = "", ...lines] = part.trimEnd().split("\n");
      const [head = "", stopAfter] = first.split(/# press Ctrl-C after "(.*)"/);
      const [command = "", exit = "0"] = head.split("# exits with ");
      return { command: command.trim(), exit: Number(exit), lines, stopAfter };
    });
}

/** Names of masters, pids, terms and times differ from run to run. All other numbers must be the same. */
const withoutChance = (text: string): string => text.replace(/(\bm|pid |term |t=\+)\d+/g, "$1N").replace(/ +/g, " ");

function missingIn(output: string, { lines }: Step, { varying }: Situation): string[] {
  const normalize = (text: string): string => withoutChance(varying === undefined ? text : text.replace(varying, "0"));
  let rest = normalize(output);
  return lines
    .flatMap((line) => line.split("...").map(normalize))
    .filter((excerpt) => {
      const at = rest.indexOf(excerpt.trim());
      if (at >= 0) rest = rest.slice(at + excerpt.trim().length);
      return at < 0;
    });
}

/** Follows a page of the manual in a project that has installed the package. Its clusters get free ports instead of the usual ones. */
export async function followGuide(page: string, project: string, situation: Situation = {}): Promise<void> {
  const path = `${join(project, "node_modules/.bin")}${delimiter}${process.env["PATH"]}`;
  const env: NodeJS.ProcessEnv = { ...process.env, PATH: path, TRIMAST_PORTS: "auto", NO_COLOR: "1" };
  // npx would only add a start of npm to each command.
  const toProgram = (command: string) =>
    command.startsWith("until ") ? command : `exec ${command.replace(/^npx /, "node_modules/.bin/")}`;
  const start = (command: string) => spawn("sh", ["-c", `exec 2>&1; ${toProgram(command)}`], { cwd: project, env });
  const background: ChildProcess[] = [];
  const run = async (command: string, stopAfter?: string) => {
    const child = start(command);
    background.push(child);
    let output = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      if (stopAfter !== undefined && output.includes(stopAfter) && !child.killed) child.kill("SIGINT");
    });
    const [exit] = await once(child, "close");
    return { exit, output };
  };
  onTestFinished(async () => {
    for (const child of background) child.kill("SIGKILL");
    for (const folder of [".trimast", "restored"])
      if (existsSync(join(project, folder))) await run(`npx trimast reset --yes --data-dir ${folder}`);
  });

  const text = readFileSync(page, "utf8");
  for (const [, name = "", code = ""] of text.matchAll(/^```js title="(.+)"\n([\s\S]*?)^```$/gm)) writeFileSync(join(project, name), code);
  const steps = [...text.matchAll(/^```console\n([\s\S]*?)^```$/gm)].flatMap(([, block = ""], at) => {
    const before = situation.before?.[at];
    return stepsIn(before ? `$ sh -ec '${before}'\n${block}` : block);
  });
  expect(steps).not.toEqual([]);
  let endpoints: string | undefined;
  for (const step of steps) {
    const { command } = step;
    if (command.startsWith("export ETCD_ENDPOINTS=")) env["ETCD_ENDPOINTS"] = endpoints;
    else if (command.endsWith("&")) background.push(start(command.slice(0, -1)));
    else if (READS_LOG.test(command))
      await expect.poll(async () => (await run(command)).output.trim().split("\n"), PATIENCE).toEqual(step.lines);
    else {
      const { exit, output } = await run(command, step.stopAfter);
      expect({ exit, missing: missingIn(output, step, situation) }, `${command}\n${output}`).toEqual({ exit: step.exit, missing: [] });
      endpoints ??= / etcd +(\S+)/.exec(output)?.[1];
    }
  }
}
