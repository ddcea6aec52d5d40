import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { type ClientVersion, clientProgram, NEWEST_CLIENT } from "../kit/clients.ts";
import { type Missing, missingProgram, missingUnless } from "../kit/missing.ts";
import { DIFFERENCES, PLAYER, SCENARIOS } from "./paths.ts";

/** Folders that need masters with the roles store and apiserver, and a fresh cluster each. */
export const API_FOLDERS = ["http", "corpus", "crd", "kubectl", "kubectl-1.27"] as const;
/** The one that needs all loops, and the fake nodes that come with it. */
export const LOOPS_FOLDER = "loops";
/** The one that needs a node that runs containers. */
export const NODE_FOLDER = "node";
export type ApiFolder = (typeof API_FOLDERS)[number] | typeof LOOPS_FOLDER | typeof NODE_FOLDER;

/** Hundreds of steps, each with programs of its own, on a machine that is busy with other tests. */
export const FILE_MS_MAX = 900_000;

/** How many steps of a file still answer otherwise: a line "FOLDER/FILE N". It only ever shrinks; what is not here has none. */
const OPEN = resolve("test/oracle/open.txt");

export interface ApiOutcome {
  readonly passed: number;
  readonly failed: number;
  readonly allowed: number;
  readonly report: string;
}

/** Each release of kubectl words some things differently, so a folder needs the one that it was recorded with. `node` accepts the newest. */
const RECORDED_WITH: Partial<Record<ApiFolder, ClientVersion>> = {
  crd: NEWEST_CLIENT,
  kubectl: NEWEST_CLIENT,
  "kubectl-1.27": "1.27",
  node: NEWEST_CLIENT,
};
function kubectlFor(folder: ApiFolder): string | undefined {
  const version = RECORDED_WITH[folder];
  return version === undefined ? (clientProgram("kubectl", NEWEST_CLIENT) ?? "kubectl") : clientProgram("kubectl", version);
}

export function missingForApi(folder: ApiFolder): Missing {
  // The corpus has requests only, no commands.
  if (folder === "corpus") return undefined;
  const kubectl = kubectlFor(folder);
  const missingKubectl = kubectl === "kubectl" ? missingProgram("kubectl") : missingUnless(kubectl, "kubectl");
  return missingProgram("bash", "curl", "jq", "python3", "openssl") ?? missingKubectl;
}
export const apiFiles = (folder: ApiFolder): readonly string[] =>
  readdirSync(join(SCENARIOS, folder))
    .filter((f) => f.endsWith(".scn") || f.endsWith(".jsonl"))
    .sort();

/** Steps of a file that may still differ. */
export function openSteps(folder: ApiFolder, file: string): number {
  const line = readFileSync(OPEN, "utf8")
    .split("\n")
    .find((l) => l.startsWith(`${folder}/${file} `));
  return Number(line?.split(" ")[1] ?? 0);
}

/** `inside`: gives the command line that runs a command where the cluster is. Default: here. */
export function playApi(
  folder: ApiFolder,
  file: string,
  kubeconfig: string,
  inside: (...command: readonly string[]) => readonly string[] = (...command) => command,
): Promise<ApiOutcome> {
  const kubectl = kubectlFor(folder) ?? "kubectl";
  const args = [PLAYER, "check", "--kubeconfig", kubeconfig, "--kubectl", kubectl, "--allow", DIFFERENCES];
  const [program = "", ...rest] = inside(process.execPath, ...args, join(SCENARIOS, folder, file));
  return new Promise((done) => {
    execFile(program, rest, { maxBuffer: 256 * 1024 * 1024 }, (_error, stdout, stderr) => {
      const report = `${stdout}${stderr}`;
      const count = (pattern: RegExp): number => Number(pattern.exec(report)?.[1] ?? 0);
      done({
        passed: count(/^(\d+) passed/m),
        failed: count(/^\d+ passed, (\d+) failed/m),
        allowed: count(/^(\d+) differ as allowed/m),
        report,
      });
    });
  });
}

/** Replaces the recorded responses in a file by those of this server. */
export async function recordApi(folder: ApiFolder, file: string, kubeconfig: string): Promise<void> {
  const args = ["record", "--kubeconfig", kubeconfig, "--kubectl", kubectlFor(folder) ?? "kubectl", join(SCENARIOS, folder, file)];
  await promisify(execFile)(process.execPath, [PLAYER, ...args]);
}
