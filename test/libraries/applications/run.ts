import { spawn } from "node:child_process";
import { chmodSync, closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import type { ChaosJson } from "../../../src/cli/chaos/json.ts";
import { APPLICATIONS, type RealApplication } from "./table.ts";

interface ApplicationsOptions {
  /** By default all applications are played. */
  readonly names: readonly string[];
  readonly faults: string;
  readonly seed: number;
  progress(line: string): void;
}

/** The applications have fixed ports, so each run gets a network namespace with loopback alone. */
const IN_OWN_NETWORK = ["-n", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];

/** Resolves to the JSON report, which is empty if the run could not start. All other output goes to the file "log". */
function play({ name, replicas }: RealApplication, directory: string, { seed, faults }: ApplicationsOptions): Promise<string> {
  // PostgreSQL refuses to run as root, so another user needs the directory and the store.
  chmodSync(directory, 0o1777);
  const scripts = resolve("test/libraries/applications", name);
  const args = [
    ...[
      "run",
      "--config",
      join(scripts, "../cluster.yaml"),
      "--roles",
      "store",
      "--no-recording",
      "--chaos",
      `${seed}`,
      "--faults",
      faults,
      "-o",
      "json",
    ],
    ...["--until-covered", "--replicas", `${replicas}`, "--check", `sh -e "${scripts}/check.sh"`, "--", "sh", `${scripts}/start.sh`],
  ];
  const log = openSync(join(directory, "log"), "a");
  const command = [...IN_OWN_NETWORK, process.execPath, resolve("dist/trimast.js"), ...args];
  const env = { ...process.env, PATH: `${process.env["PATH"]}:${resolve(".clients/control-plane/bin")}` };
  const child = spawn("unshare", command, { cwd: directory, env, stdio: ["ignore", "pipe", log] });
  closeSync(log);
  process.once("exit", () => child.kill());
  return text(child.stdout as Readable);
}

function listProblems(
  { expected, evidence }: RealApplication,
  { application, findings, faults, writes }: ChaosJson,
  record: string,
): string[] {
  const end = application?.end;
  if (end?.kind !== "covered" && end?.kind !== "failed") return ["the run reached no verdict"];
  const failures = findings.filter(({ level }) => level === "failure").map(({ kind, cause }) => cause ?? kind);
  const reported = [
    ...failures,
    ...findings.map(({ kind, cause }) => cause ?? kind),
    ...faults.filter(({ hadEffect }) => hadEffect).map(({ name }) => name),
  ];
  const ownRecord = end.kind === "failed" ? `${record}\n${end.output}` : record;
  const unconfirmed = [...new Set([...expected, ...failures])].filter((kind) => !evidence[kind]?.test(ownRecord));
  return [
    ...expected.filter((kind) => !reported.includes(kind)).map((kind) => `"${kind}" was not reported`),
    ...unconfirmed.map((kind) => `its own log and data do not confirm "${kind}"`),
    ...(writes.lost > 0 ? ["a write was lost"] : []),
  ];
}

/** Plays the applications one after another, and returns what was wrong. The folder of a run with problems is kept. */
export async function runApplications(options: ApplicationsOptions): Promise<readonly string[]> {
  const allNames = APPLICATIONS.map(({ name }) => name);
  const wrong: string[] = [];
  for (const name of options.names.length > 0 ? options.names : allNames) {
    const application = APPLICATIONS.find((known) => known.name === name);
    if (application === undefined) throw new Error(`no application ${name}; there are: ${allNames.join(", ")}`);
    const directory = mkdtempSync(join(tmpdir(), `application-${name}-`));
    const read = (file: string): string => (existsSync(join(directory, file)) ? readFileSync(join(directory, file), "utf8") : "");
    options.progress(`${name}: ${directory}`);
    const json = await play(application, directory, options);
    const [log = "", report = ""] = read("log").split(/^(?= +\S .*, with seed \d+$)/m);
    options.progress(`${name}:\n${report}`);
    const problems = json === "" ? ["the run did not start"] : listProblems(application, JSON.parse(json), `${log}\n${read("work")}`);
    wrong.push(...problems.map((problem) => `${name}: ${problem}; see ${directory}`));
    if (problems.length === 0) rmSync(directory, { recursive: true });
  }
  return wrong;
}
