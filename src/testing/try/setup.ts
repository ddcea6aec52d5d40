import { join } from "node:path";
import type { Snapshot } from "../../faults/search/index.ts";
import { withoutSecrets } from "../../kube/secrets/index.ts";
import { encodeJson } from "../../lib/base/index.ts";
import { saveLogIfAborted } from "./evidence.ts";
import { createMissingCertificates, withAccount } from "./project/credentials.ts";
import { findWorkloadAndAccount, type Workload } from "./project/installed.ts";
import { findMountProblem } from "./project/mounts.ts";
import type { SearchConfig } from "./search-config.ts";
import { formatStepTitle, resolveStepLimitMs } from "./steps.ts";
import { Testbed } from "./testbed.ts";
import { SearchAbortedError } from "./types.ts";

// `trimast try` tests a controller by running a test many times with different faults. This file runs the user's `--setup` commands
// once in a new cluster, and takes a snapshot of its store, from which all those runs start.

interface SetupResult {
  /** The configuration for the later runs, which includes the snapshot. */
  readonly config: SearchConfig;
  readonly initialState: Snapshot;
}

/** Throws SearchAbortedError if a command fails, or does not install what `--for` or `--as` names. */
export async function setUpCluster(config: SearchConfig): Promise<SetupResult> {
  const testbed = await Testbed.open(config);
  try {
    for (const [i, step] of config.scenario.setup.entries()) await runSetupStep(testbed, step, i + 1);
    await waitUntilClusterIdle(testbed);

    // With `--for DEPLOYMENT`, the controller runs locally in place of that workload's pod, under its service account.
    const { currentState } = testbed.history;
    const { account, workload } = findWorkloadAndAccount(config.scenario, currentState);
    // cert-manager or a Job would normally create the pod's serving certificates, but the test cluster runs no containers.
    const certificateSecrets = workload === undefined ? [] : createMissingCertificates(workload, currentState, config.keys);
    for (const secret of certificateSecrets) {
      await testbed.cluster.client.apply(encodeJson(secret));
      testbed.recordActivity();
    }
    await waitUntilClusterIdle(testbed);

    // `keys` issues the controller's kubeconfig, which must identify it as the service account.
    const keys = account === undefined ? config.keys : withAccount(config.keys, account);
    if (workload !== undefined) warnAboutReplacedArguments(config, workload);
    const hasMounts = workload !== undefined && (await canMountVolumes(config));
    const setupSnapshot = await testbed.takeSnapshot();
    return { config: { ...config, keys, workload, account, hasMounts, setupSnapshot }, initialState: new Map(currentState) };
  } catch (error) {
    saveLogIfAborted(testbed);
    throw error;
  } finally {
    await testbed.close();
  }
}

async function runSetupStep(testbed: Testbed, step: string, number: number): Promise<void> {
  // The step's time limit counts from the last activity.
  testbed.recordActivity();
  const command = await testbed.startStep(step, `setup ${number}`);
  const limitMs = resolveStepLimitMs(testbed.config.scenario);
  while (!command.hasEnded && !testbed.isQuietFor(limitMs)) await testbed.tick();
  if (command.hasSucceeded) return;

  const message = `step ${number} of the setup ${command.hasEnded ? command.exitDescription : "does not end"}: ${formatStepTitle(step)}`;
  throw new SearchAbortedError(
    "invalid input",
    testbed.redact(message),
    `try it by hand: trimast run -- sh${command.hasEnded ? "" : ". Raise --step-limit for a step that runs long without changing the cluster"}`,
    command.lastLines.map((line) => `| ${testbed.redact(line)}`),
  );
}

/** Waits until the cluster has had no activity for the `--quiet` period. Gives up without an error after the `--patience` timeout. */
async function waitUntilClusterIdle(testbed: Testbed): Promise<void> {
  const { quietMs, patienceMs } = testbed.config.scenario;
  const deadlineMs = testbed.nowMs + patienceMs;
  while (!testbed.isQuietFor(quietMs) && testbed.nowMs <= deadlineMs) await testbed.tick();
}

/** With `--as-pod`, the user's command line replaces the container's whole `command`, including any arguments in it. */
function warnAboutReplacedArguments({ scenario, warn }: SearchConfig, { container }: Workload): void {
  const [, ...commandArgs] = container.command ?? [];
  if (scenario.asPod && commandArgs.length > 0)
    warn?.(
      `--as-pod: the command after -- replaces the container's command, including these arguments: ${withoutSecrets(commandArgs).join(" ")}`,
    );
}

/** Returns whether the pod's volumes can be mounted for the local process, at the same paths as in the pod. */
async function canMountVolumes({ scenario, tempDir, warn }: SearchConfig): Promise<boolean> {
  // Volumes can only be mounted with `--isolate`, which gives each run its own namespaces.
  if (!scenario.isolates) return false;
  const mountProblem = await findMountProblem(join(tempDir, "mounts"));
  if (mountProblem !== undefined) warn?.(`--isolate cannot mount the pod's volumes and token at their paths: ${mountProblem}`);
  return mountProblem === undefined;
}
