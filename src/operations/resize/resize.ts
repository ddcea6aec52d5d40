import type { ClusterMember } from "../../cluster/control/index.ts";
import { CommandLockTimeout, lockCommands, type Unlock, updateClusterFile, withCommandLock } from "../../cluster/directory/index.ts";
import { type ClusterView, listMemberHealth, pause } from "../../cluster/members/index.ts";
import { MEMBERSHIP_CHANGE_MS_MAX, retryStoreRequest } from "../../cluster/membership/index.ts";
import type { MastersCount } from "../../cluster/settings/index.ts";
import { OperationError, type Report } from "../base/index.ts";
import { withMembershipLock } from "../lifecycle/index.ts";
import { observeLocalCluster } from "../observe/index.ts";
import { toStoreOperationError } from "../observe/remote/index.ts";
import { type StoreAccess, type StoreClients, withStoreClients } from "../remove/index.ts";
import { throwIfLearnersForbidden, throwIfNotResizable, throwIfOtherRelease, throwIfStopped } from "./checks.ts";
import { collectFacts } from "./facts.ts";
import { type Plan, planResize } from "./plan.ts";
import { type ResizeEvent, STEPS, throwIfStoppedMeanwhile } from "./steps.ts";

export interface ResizeOptions extends StoreAccess {
  readonly dataDir: string;
  readonly count: MastersCount;
  readonly report: Report<ResizeEvent>;
}

/** A refusal is believed after this time, because masters are briefly unhealthy during an election or after a start. */
const SETTLE_MS_MAX = 5_000;
const SETTLE_POLL_MS = 200;
/** An undisturbed resize has at most twelve steps. More are needed only if new masters keep exiting. */
const STEPS_MAX = 30;

/** The cluster's state does not allow the next step now, but may soon. */
class NotYet extends OperationError {}

/** Implements `trimast resize`. It resolves with the final state, and can be repeated after an interruption at any point. */
export async function resizeCluster(options: ResizeOptions): Promise<ClusterView> {
  const { dataDir, report } = options;
  throwIfNotResizable(dataDir);
  return withMembershipLock(dataDir, report, () =>
    takeAllSteps(options).catch(async (error: unknown) => {
      await throwIfStoppedByDown(dataDir, error);
      throw error;
    }),
  );
}

/** A step that `down` interrupts fails in many ways. `down` holds the command lock until all masters have ended. */
async function throwIfStoppedByDown(dataDir: string, error: unknown): Promise<void> {
  if (error instanceof CommandLockTimeout || (error instanceof OperationError && error.reason === "notRunning")) return;
  const unlock = await lockCommands(dataDir).catch(() => undefined);
  await throwIfStoppedMeanwhile(dataDir).finally(unlock);
}

async function takeAllSteps(options: ResizeOptions): Promise<ClusterView> {
  const { dataDir, count } = options;
  for (let steps = 0; steps < STEPS_MAX; steps++) if ((await takeStepWhenSettled(options)) === "done") return observeLocalCluster(dataDir);
  throw new OperationError("notReady", `the cluster does not have ${count} masters after ${STEPS_MAX} steps`, { fix: "trimast status" });
}

async function takeStepWhenSettled(options: ResizeOptions): Promise<"done" | "more"> {
  for (const deadlineMs = performance.now() + SETTLE_MS_MAX; ; await pause(SETTLE_POLL_MS)) {
    try {
      return await withCommandLock(options.dataDir, (unlock) => takeStep(options, unlock), options.report);
    } catch (error) {
      if (!(error instanceof NotYet) || performance.now() > deadlineMs) throw error;
    }
  }
}

/** Each step is planned from a new observation, so a repeated command needs no record of how far the last one got. */
async function takeStep(options: ResizeOptions, unlock: Unlock): Promise<"done" | "more"> {
  const { dataDir, count, report } = options;
  const view = await observeLocalCluster(dataDir);
  throwIfStopped(dataDir, view);
  await throwIfOtherRelease(view);
  if (view.quorum.leader === null)
    throw new NotYet("noQuorum", "a resize needs a leader, and the cluster has none", { fix: "trimast status" });

  const planAndAct = async (clients: StoreClients): Promise<"done" | "more"> => {
    const facts = collectFacts(dataDir, view, await readMembers(view, clients), count);
    const plan = planResize(facts, count, view.file.spec.store.strictReconfigCheck !== false);
    if (plan.kind !== "steps") throw quorumError(plan);
    throwIfLearnersForbidden(view, plan.steps);
    const [step] = plan.steps;
    recordTarget(dataDir, view, step && count);
    if (step === undefined) return "done";
    await STEPS[step.kind](step.name, { dataDir, view, facts, clients, unlock, report });
    return "more";
  };
  return withStoreClients(dataDir, view, planAndAct, options).catch((error: unknown) => {
    const endpoints = view.members.map(({ clientUrl }) => clientUrl);
    throw toStoreOperationError(error, endpoints, MEMBERSHIP_CHANGE_MS_MAX);
  });
}

async function readMembers(view: ClusterView, clients: StoreClients): Promise<readonly ClusterMember[]> {
  const voters = listMemberHealth(view.members).flatMap(({ name, isLearner, isHealthy }) => (isHealthy && !isLearner ? [name] : []));
  const serving = view.members.filter(({ name, status }) => voters.includes(name) && !status?.hasLeft);
  const [first] = serving;
  if (first === undefined)
    throw new NotYet("noQuorum", "a resize needs a healthy master that serves clients, and the cluster has none", {
      fix: "trimast status",
    });
  const [client, admin] = [clients.connectTo(serving), clients.connectToAdmin(first)];
  return retryStoreRequest(async (context) => {
    // Only root may change the members. Another user must be refused before a master has sent its clients away.
    await admin.status(context);
    return (await client.memberList(context, { linearizable: true })).members;
  });
}

/** `status` reports an unfinished resize by this record. */
function recordTarget(dataDir: string, view: ClusterView, count: number | undefined): void {
  if (view.file.resizingTo === count) return;
  updateClusterFile(dataDir, (file) => {
    if (file === undefined) return undefined;
    const { resizingTo: _, ...rest } = file;
    return count === undefined ? rest : { ...rest, resizingTo: count };
  });
}

function quorumError({ kind, step, unhealthy }: Exclude<Plan, { kind: "steps" }>): NotYet {
  const when = step.kind === "remove" || step.kind === "restart" ? `without ${step.name} there would be` : "there is";
  const what = kind === "needsAllVoters" ? `${step.name} cannot be added` : `${when} no quorum`;
  return new NotYet("noQuorum", `${what}, because these masters are down or unhealthy: ${unhealthy.join(", ")}`, {
    fix: "repair them as trimast status advises, then repeat the command",
  });
}
