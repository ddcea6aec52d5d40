import { isatty } from "node:tty";
import { kubeconfigPath } from "../../cluster/pki/index.js";
import { clientEnvironment } from "../../cluster/processes/index.js";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { requireClusterFile } from "../../operations/observe/index.js";
import { CommandNotStarted, startCommand } from "../../testing/keeper/index.js";
import { assertFileDoesNotExist } from "../../testing/recorder/index.js";
import { CliError, EXIT, type ExitCode, toCliError } from "../errors.js";
import { addNpxIfNeeded, shellQuote } from "../hints.js";
import type { Out } from "../out.js";
import { recordExistingHistory, recordingName } from "../restore/record.js";
import { bad, ok, warn } from "../style.js";
import { checkFlags, type UpFlags } from "../up/flags.js";
import type { ChaosFindings } from "./chaos.js";
import { startCleanup } from "./cleanup.js";

// Implements `trimast run`, which runs the user's command against a temporary cluster. A separate cleanup process starts
// the cluster and removes it afterwards. If the command fails, the cluster's history is saved as a recording for `trimast replay`.

export interface RunFlags extends UpFlags {
  /** The file to which the recording is saved if the command fails, or false to save none. By default, the name is generated. */
  readonly recording?: string | false;
  /** Injects faults while the command runs. The value is the seed, or true for a random seed. */
  readonly chaos?: string | true;
  /** With `chaos`, also fails the run if the command misuses the API or misses watch events. */
  readonly strict?: boolean;
  /** With `chaos`, the names of the faults or of their groups, separated by commas. */
  readonly faults?: string;
  /** With `chaos`, fails a run in which nothing could be judged. */
  readonly requireVerdict?: boolean;
}

/** Returns the command's exit code, or 1 if `--chaos` finds a lost write or, with `--strict`, a client that misused the API. */
export async function run(
  command: readonly string[],
  { recording, chaos: seed, strict = false, faults, requireVerdict = false, ...flags }: RunFlags,
  out: Out,
): Promise<ExitCode> {
  checkFlags(flags);
  const chaosFlags = { "--strict": strict, "--faults": faults !== undefined, "--require-verdict": requireVerdict };
  for (const [flag, isSet] of Object.entries(chaosFlags))
    if (isSet && seed === undefined)
      throw new CliError("TE0001", `${flag} requires --chaos`, { fix: "trimast run --chaos --faults all --strict -- ./e2e.sh" });
  if (typeof recording === "string") assertFileDoesNotExist(recording);
  const chaos = seed === undefined ? undefined : new (await import("./chaos.js")).ChaosRun({ seed, faults }, out);

  const cleanup = await startCleanup(out);
  try {
    const dataDir = await cleanup.up(flags, chaos?.prepareMasters(cleanup.directory));
    const { spec } = requireClusterFile(dataDir);
    // Messages go to standard error, which leaves standard output to the user's command.
    out.complain(ok(out.errorStyle, readyText(spec)));

    const env = { ...buildCommandEnv(spec, dataDir, cleanup.directory), ...chaos?.prepareCommand(spec, dataDir, cleanup.directory) };
    // Even after a signal such as SIGINT, the cluster keeps running until the command has exited, so that the command can clean up.
    const options: Parameters<typeof startCommand>[0] = { command, env, cleanup, signals: process, hasTerminal: isatty(0) };
    const { ended } = await startCommand(options).catch(throwStartError);
    const chaosFindings = await chaos?.injectFaultsUntil(ended, dataDir, cleanup.directory);
    const { code, wasInterrupted } = await ended;

    const chaosFailure = chaosFindings && describeChaosFailure(chaosFindings, strict, code);
    const failureReason = code === 0 ? chaosFailure : `the command exited with code ${code}`;
    if (failureReason !== undefined && !wasInterrupted && recording !== false)
      await saveRecording({ dataDir, file: recording ?? recordingName(new Date()), failureReason }, out);
    if (chaosFailure !== undefined) return EXIT.failed;
    if (code !== 0 || !requireVerdict || chaosFindings?.hasVerdict) return code as ExitCode;
    out.complain(
      bad(out.errorStyle, "no reaction to a fault could be judged; fix: let the command use the cluster for longer, with --faults all"),
    );
    return EXIT.notReady;
  } finally {
    await cleanup.end();
  }
}

function describeChaosFailure(findings: ChaosFindings, isStrict: boolean, commandExitCode: number): string | undefined {
  if (findings.hasLostWrite) return "a write was lost";
  // A command that has failed by itself keeps its own exit code.
  if (commandExitCode !== 0) return undefined;
  return isStrict && findings.hasClientViolation ? "the command misused the API, missed watch events or mishandled a fault" : undefined;
}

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

function buildCommandEnv({ masters }: ClusterSpec, dataDir: string, tempDir: string): NodeJS.ProcessEnv {
  const endpoints = masters.flatMap(({ advertiseClientUrls }) => advertiseClientUrls.slice(0, 1));
  return { ...clientEnvironment({ kubeconfig: kubeconfigPath(dataDir), endpoints, tempDir }), TRIMAST_DATA_DIR: dataDir };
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
