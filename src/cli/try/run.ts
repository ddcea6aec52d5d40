import { isatty } from "node:tty";
import { readClusterFile } from "../../cluster/directory/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { clientEnvironment } from "../../cluster/processes/index.ts";
import { type ClusterSpec, readClusterConfig, readFlagOrEnv, resolveConfigPath, toOpenStoreUrl } from "../../cluster/settings/index.ts";
import { assertDefined } from "../../lib/base/index.ts";
import type { RunningCluster } from "../../testing/chaos/index.ts";
import { CommandNotStarted, startCommand, writeStoreCertificates } from "../../testing/keeper/index.ts";
import type { ChaosRun, RunResult } from "../chaos/chaos.ts";
import type { ChaosFlags } from "../chaos/flags.ts";
import type { ChaosJob } from "../chaos/job.ts";
import { CliError, type ExitCode, toCliError } from "../errors.ts";
import { addNpxIfNeeded, shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { bad, ok, warn } from "../style.ts";
import { checkFlags } from "../up/flags.ts";
import { type Cleanup, startCleanup, type TemporaryClusterFlags } from "./cleanup.ts";

// Implements `trimast run`, which runs the user's command against a temporary cluster. A separate cleanup process starts
// the cluster and removes it afterwards. If the command fails, the cluster's history is saved as a recording for `trimast replay`.

export interface RunFlags extends TemporaryClusterFlags, ChaosFlags {
  /** The file to which the recording is saved if the command fails, or false to save none. By default, the name is generated. */
  readonly recording?: string | false;
  /** Injects faults while the command runs. The value is the seed, or true for a random seed. */
  readonly chaos?: string | true;
}

const CHAOS_FLAGS: Readonly<Record<keyof ChaosFlags, string>> = {
  setup: "--setup",
  service: "--service",
  jobs: "--jobs",
  strict: "--strict",
  faults: "--faults",
  requireVerdict: "--require-verdict",
  ready: "--ready",
  check: "--check",
  patience: "--patience",
  replicas: "--replicas",
  untilCovered: "--until-covered",
  testSuite: "--test-suite",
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
  if (flags.from !== undefined && flags.keepPorts)
    throw new CliError("TE0001", "--keep-ports cannot be used with --from, whose cluster must not use the saved cluster's ports", {
      fix: "leave one of them out",
    });
  if (typeof recording === "string") (await import("../../testing/recorder/index.ts")).assertFileDoesNotExist(recording);
  const chaos = seed === undefined ? undefined : new (await import("../chaos/chaos.ts")).ChaosRun(seed, allFlags, command, out);
  if ((chaos?.jobs.length ?? 1) > 1 && flags.keepPorts)
    throw new CliError("TE0001", "--keep-ports cannot be used with --jobs, whose clusters need different ports", {
      fix: "leave one of them out",
    });

  const cleanups: Cleanup[] = [];
  try {
    const clusters: StartedCluster[] = [];
    // Clusters that chose their free ports at the same time might choose the same ones.
    for (const job of chaos?.jobs ?? [undefined]) {
      const cleanup = await startCleanup(out);
      cleanups.push(cleanup);
      clusters.push(await startCluster(cleanup, flags, job));
    }
    const first = assertDefined(clusters[0], "a cluster");
    await printCluster(first.spec, flags, out);
    chaos?.checkCluster(first.spec);
    const result = await runCommand(command, clusters, chaos).catch(throwStartError);
    const { code, wasInterrupted, lacksVerdict, failedJob = 0, failureReason = `the command exited with code ${code}` } = result;
    const { dataDir } = clusters[failedJob] ?? first;
    if (code !== 0 && !lacksVerdict && !wasInterrupted && recording !== false)
      await saveRecording({ dataDir, recording, failureReason }, out);
    return code as ExitCode;
  } finally {
    await Promise.all(cleanups.map((cleanup) => cleanup.end()));
  }
}

interface StartedCluster extends RunningCluster {
  readonly cleanup: Cleanup;
  readonly job: ChaosJob | undefined;
}

async function startCluster(cleanup: Cleanup, flags: TemporaryClusterFlags, job: ChaosJob | undefined): Promise<StartedCluster> {
  const tempDir = cleanup.directory;
  const dataDir = await cleanup.up(flags, await job?.prepareMasters(tempDir));
  const { spec } = assertDefined(readClusterFile(dataDir), "the file of a cluster that is ready");
  return { cleanup, job, spec, dataDir, tempDir, env: buildCommandEnv(spec, dataDir, tempDir) };
}

/** Messages go to standard error, which leaves standard output to the user's command. */
async function printCluster(spec: ClusterSpec, flags: TemporaryClusterFlags, out: Out): Promise<void> {
  out.complain(ok(out.errorStyle, readyText(spec)));
  const config = readFlagOrEnv(flags.config, "config", process.env);
  if (config !== undefined && !flags.keepPorts && (await listsMasters(config.value)))
    out.complain(warn(out.errorStyle, `free ports replace those in ${config.value}; to use the file's, add --keep-ports`));
}

async function runCommand(
  command: readonly string[],
  clusters: readonly StartedCluster[],
  chaos: ChaosRun | undefined,
): Promise<RunResult> {
  // Even after a signal such as SIGINT, the cluster keeps running until the command has exited, so that the command can clean up.
  const toOptions = ({ env, cleanup }: StartedCluster) => ({ command, env, cleanup, signals: process, hasTerminal: isatty(0) });
  if (chaos === undefined) return (await startCommand(toOptions(assertDefined(clusters[0], "a cluster")))).ended;
  const running = clusters.flatMap((cluster) => cluster.job?.run(cluster, toOptions(cluster)) ?? []);
  // No cluster is removed under a job that still uses it.
  await Promise.allSettled(running);
  const [first, ...others] = await Promise.all(running);
  return chaos.report([assertDefined(first, "a job"), ...others]);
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
  const endpoints = spec.masters
    .flatMap(({ advertiseClientUrls }) => advertiseClientUrls.slice(0, 1))
    .map((url) => toOpenStoreUrl(spec, url));
  return {
    ...clientEnvironment({ kubeconfig: kubeconfigPath(dataDir), endpoints, tempDir, dataDir }),
    ...writeStoreCertificates(spec, { dataDir, tempDir }),
  };
}

function throwStartError(error: unknown): never {
  if (!(error instanceof CommandNotStarted)) throw error;
  const exit = error.exitCode as ExitCode;
  throw new CliError("TE0901", error.message, { exit, fix: "specify a program on the PATH, or an executable file such as ./e2e.sh" });
}

async function saveRecording(
  {
    dataDir,
    recording,
    failureReason,
  }: { readonly dataDir: string; readonly recording: string | undefined; readonly failureReason: string },
  out: Out,
): Promise<void> {
  // The recorder needs the store's client, which a run that succeeds never loads.
  const { recordExistingHistory, recordingName } = await import("../restore/record.ts");
  const file = recording ?? recordingName(new Date());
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
