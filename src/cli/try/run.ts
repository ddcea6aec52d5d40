import { isatty } from "node:tty";
import { kubeconfigPath } from "../../cluster/pki/index.js";
import { clientEnvironment } from "../../cluster/processes/index.js";
import { type ClusterSpec, readClusterConfig, readFlagOrEnv, resolveConfigPath } from "../../cluster/settings/index.js";
import { requireClusterFile } from "../../operations/observe/index.js";
import { CommandNotStarted, startCommand, writeStoreCertificates } from "../../testing/keeper/index.js";
import { assertFileDoesNotExist } from "../../testing/recorder/index.js";
import type { RunResult } from "../chaos/chaos.js";
import type { ChaosFlags } from "../chaos/flags.js";
import { CliError, type ExitCode, toCliError } from "../errors.js";
import { addNpxIfNeeded, shellQuote } from "../hints.js";
import type { Out } from "../out.js";
import { recordExistingHistory, recordingName } from "../restore/record.js";
import { bad, ok, warn } from "../style.js";
import { checkFlags } from "../up/flags.js";
import { startCleanup, type TemporaryClusterFlags } from "./cleanup.js";

// Implements `trimast run`, which runs the user's command against a temporary cluster. A separate cleanup process starts
// the cluster and removes it afterwards. If the command fails, the cluster's history is saved as a recording for `trimast replay`.

export interface RunFlags extends TemporaryClusterFlags, ChaosFlags {
  /** The file to which the recording is saved if the command fails, or false to save none. By default, the name is generated. */
  readonly recording?: string | false;
  /** Injects faults while the command runs. The value is the seed, or true for a random seed. */
  readonly chaos?: string | true;
}

const CHAOS_FLAGS: Readonly<Record<keyof ChaosFlags, string>> = {
  strict: "--strict",
  faults: "--faults",
  requireVerdict: "--require-verdict",
  ready: "--ready",
  check: "--check",
  patience: "--patience",
  replicas: "--replicas",
  untilCovered: "--until-covered",
  output: "--output",
  failOn: "--fail-on",
  allow: "--allow",
  maxWait: "--max-wait",
  always: "--always",
  report: "--report",
  junit: "--junit",
};

/** Returns the command's exit code. If that is 0, `--chaos` returns 1 for a failure that it has proven, and 3 for a missing verdict. */
export async function run(command: readonly string[], { recording, chaos: seed, ...allFlags }: RunFlags, out: Out): Promise<ExitCode> {
  const flags: TemporaryClusterFlags = Object.fromEntries(Object.entries(allFlags).filter(([key]) => !(key in CHAOS_FLAGS)));
  checkFlags(flags);
  for (const [key, flag] of Object.entries(CHAOS_FLAGS))
    if (key in allFlags && seed === undefined)
      throw new CliError("TE0001", `${allFlags[key as keyof ChaosFlags] === false ? flag.replace("--", "--no-") : flag} requires --chaos`, {
        fix: "trimast run --chaos --faults all -- ./e2e.sh",
      });
  if (typeof recording === "string") assertFileDoesNotExist(recording);
  const chaos = seed === undefined ? undefined : new (await import("../chaos/chaos.js")).ChaosRun(seed, allFlags, command, out);

  const cleanup = await startCleanup(out);
  try {
    const dataDir = await cleanup.up(flags, await chaos?.prepareMasters(cleanup.directory));
    const { spec } = requireClusterFile(dataDir);
    // Messages go to standard error, which leaves standard output to the user's command.
    out.complain(ok(out.errorStyle, readyText(spec)));
    const config = readFlagOrEnv(flags.config, "config", process.env);
    if (config !== undefined && !flags.keepPorts && (await listsMasters(config.value)))
      out.complain(warn(out.errorStyle, `free ports replace those in ${config.value}; to use the file's, add --keep-ports`));

    const env = buildCommandEnv(spec, dataDir, cleanup.directory);
    // Even after a signal such as SIGINT, the cluster keeps running until the command has exited, so that the command can clean up.
    const options: Parameters<typeof startCommand>[0] = { command, env, cleanup, signals: process, hasTerminal: isatty(0) };
    const running: Promise<RunResult> =
      chaos?.run({ spec, dataDir, tempDir: cleanup.directory, env }, options) ?? startCommand(options).then(({ ended }) => ended);
    const {
      code,
      wasInterrupted,
      lacksVerdict,
      failureReason = `the command exited with code ${code}`,
    } = await running.catch(throwStartError);
    if (code !== 0 && !lacksVerdict && !wasInterrupted && recording !== false)
      await saveRecording({ dataDir, file: recording ?? recordingName(new Date()), failureReason }, out);
    return code as ExitCode;
  } finally {
    await cleanup.end();
  }
}

const listsMasters = async (file: string): Promise<boolean> => (await readClusterConfig(resolveConfigPath(file), [])).masters.length > 0;

function readyText({ masters, nodes = 0, runtime }: ClusterSpec): string {
  const nodeCount = `${nodes} hollow ${nodes === 1 ? "node" : "nodes"}`;
  const hollowNodesText = `${nodeCount}, whose pods succeed without running (to run real containers, use --runtime containers)`;
  const parts = [
    `${masters.length} ${masters.length === 1 ? "master" : "masters"}`,
    runtime !== undefined && "containers",
    nodes > 0 && hollowNodesText,
  ];
  return `temporary cluster ready in ${Math.round(performance.now())} ms: ${parts.filter(Boolean).join(", ")}`;
}

function buildCommandEnv(spec: ClusterSpec, dataDir: string, tempDir: string): NodeJS.ProcessEnv {
  const endpoints = spec.masters.flatMap(({ advertiseClientUrls }) => advertiseClientUrls.slice(0, 1));
  return {
    ...clientEnvironment({ kubeconfig: kubeconfigPath(dataDir), endpoints, tempDir }),
    ...writeStoreCertificates(spec, { dataDir, tempDir }),
    TRIMAST_DATA_DIR: dataDir,
  };
}

function throwStartError(error: unknown): never {
  if (!(error instanceof CommandNotStarted)) throw error;
  const exit = error.exitCode as ExitCode;
  throw new CliError("TE0901", error.message, { exit, fix: "specify a program on the PATH, or an executable file such as ./e2e.sh" });
}

async function saveRecording(
  { dataDir, file, failureReason }: { readonly dataDir: string; readonly file: string; readonly failureReason: string },
  out: Out,
): Promise<void> {
  try {
    await recordExistingHistory(dataDir, file);
    out.complain(
      bad(
        out.errorStyle,
        `${failureReason}. To inspect the cluster's history, run: ${addNpxIfNeeded("trimast replay")} ${shellQuote(file)}`,
      ),
    );
  } catch (error) {
    out.complain(warn(out.errorStyle, `${failureReason}, and the recording could not be saved: ${toCliError(error).message}`));
  }
}
