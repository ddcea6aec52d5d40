import { masterDirectory, processState } from "../../cluster/directory/index.ts";
import {
  type ClusterView,
  EXIT_TIMEOUT_MS,
  type MemberView,
  pollUntil,
  restartMasters,
  startMasters,
  stopMasterProcesses,
} from "../../cluster/members/index.ts";
import { MEMBERSHIP_CHANGE_MS_MAX } from "../../cluster/membership/index.ts";
import { hasLiveMasters } from "../../cluster/processes/index.ts";
import type { MasterSpec } from "../../cluster/settings/index.ts";
import { assertDefined } from "../../lib/base/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import { readStartSettings, wrapMasterError } from "../lifecycle/index.ts";
import { pinIdentity, rejoinMember, retireMember } from "../member-data/index.ts";
import { promoteMember, removeMember, type StoreClients } from "../remove/index.ts";
import { throwIfDiskFull, validateReferencedFiles } from "../start/index.ts";
import { findMasterView } from "./facts.ts";
import { handOverImages } from "./images.ts";
import { chooseAddresses, listMaster, storeSpare, toMasterSpec, unlistMaster } from "./masters.ts";
import type { MasterFacts, Step } from "./plan.ts";

export type ResizeEvent =
  | Warning
  | { readonly kind: "learnerAdded"; readonly name: string; readonly clientUrl: string }
  | { readonly kind: "masterStarted" | "memberRemoved"; readonly name: string }
  | { readonly kind: "dataSetAside"; readonly name: string; readonly path: string };

export interface StepContext {
  readonly dataDir: string;
  readonly view: ClusterView;
  readonly facts: readonly MasterFacts[];
  readonly clients: StoreClients;
  /** Releases the command lock, which the step holds from the observation on which it was planned. */
  readonly unlock: () => void;
  readonly report: Report<ResizeEvent>;
}

const requireView = (view: ClusterView, name: string): MemberView =>
  assertDefined(findMasterView(view, name), "only a master with addresses is a member");

/** The ports of a spare are stored before the store learns of them, so that a repeat recognizes the member. */
async function reserveAddresses(name: string, { dataDir, view: { file }, facts }: StepContext): Promise<MasterSpec> {
  const listed = file.spec.masters.find((m) => m.name === name);
  if (listed !== undefined) return listed;
  const isMember = facts.some((m) => m.name === name && m.membership !== "none");
  const spare = (isMember ? file.spareMasters?.find((m) => m.name === name) : undefined) ?? (await chooseAddresses(file, name));
  storeSpare(dataDir, spare);
  return toMasterSpec(file.spec, spare);
}

async function pinIdentities({ dataDir, view }: StepContext): Promise<void> {
  for (const { name } of view.file.spec.masters) await pinIdentity(masterDirectory(dataDir, name));
}

/** The master is listed last, because without its identity `up` would start it as the founder of another cluster. */
async function addLearner(name: string, context: StepContext): Promise<void> {
  const { dataDir, view, clients, report } = context;
  throwIfDiskFull(dataDir);
  const { spec } = await readStartSettings(dataDir, view.file);
  await awaitExit(name, context);
  const master = await reserveAddresses(name, context);
  await validateReferencedFiles({ ...spec, masters: [...spec.masters, master] });
  const api = clients.connectTo(view.members);
  const timeoutMs = MEMBERSHIP_CHANGE_MS_MAX / 2;
  const { setAside } = await rejoinMember({ api, master, dataDir: masterDirectory(dataDir, name), timeoutMs });
  if (setAside !== undefined) report({ kind: "dataSetAside", name, path: setAside });
  await pinIdentities(context);
  listMaster(dataDir, master);
  report({ kind: "learnerAdded", name, clientUrl: master.advertiseClientUrls[0] ?? "" });
}

/** A start takes the command lock itself, so `down` may come first. No master must be started after it. */
export async function throwIfStoppedMeanwhile(dataDir: string): Promise<void> {
  if (!hasLiveMasters(dataDir)) throw new OperationError("notRunning", `the cluster in ${dataDir} was stopped`);
}

async function startMaster(name: string, { dataDir, view, unlock, report }: StepContext): Promise<void> {
  const settings = await readStartSettings(dataDir, view.file);
  unlock();
  await wrapMasterError(dataDir, startMasters(dataDir, settings, [name], { prepare: () => throwIfStoppedMeanwhile(dataDir) }));
  report({ kind: "masterStarted", name });
}

/** Only a restart makes a master serve again after it has sent its clients away. */
async function restartMaster(name: string, { dataDir, view, unlock, report }: StepContext): Promise<void> {
  const settings = await readStartSettings(dataDir, view.file);
  unlock();
  await wrapMasterError(
    dataDir,
    restartMasters(dataDir, settings, [name], () => throwIfStoppedMeanwhile(dataDir)),
  );
  report({ kind: "masterStarted", name });
}

function keepImages(name: string, { dataDir, view, facts, clients }: StepContext): Promise<void> {
  const heirs = facts.filter((m) => m.name !== name && m.membership === "voter" && m.state === "healthy");
  const to = (heirs[0] ?? assertDefined(facts[0], "a cluster has a master")).name;
  return handOverImages(clients.connectTo([requireView(view, to)]), { dataDir, from: name, to });
}

async function removeMaster(name: string, context: StepContext): Promise<void> {
  const { view, clients, report } = context;
  await keepImages(name, context);
  await removeMember(view, requireView(view, name), clients);
  report({ kind: "memberRemoved", name });
}

/** A removed master exits by itself. One that is paused or cut off does not learn of its removal, and is stopped. */
async function awaitExit(name: string, { dataDir, view }: StepContext): Promise<void> {
  const entry = view.file.masters.find((m) => m.name === name);
  if (entry === undefined) return;
  if (processState(entry) === "running") await pollUntil(EXIT_TIMEOUT_MS, () => (processState(entry) === "gone" ? true : undefined));
  await wrapMasterError(dataDir, stopMasterProcesses(dataDir, [entry], { transfer: true }));
}

/** The master is unlisted before its data moves, because `up` must never start it from a part of its files. */
async function retireMaster(name: string, context: StepContext): Promise<void> {
  const { dataDir, report } = context;
  await awaitExit(name, context);
  // Images may have been pushed to it since its removal began.
  await keepImages(name, context);
  await pinIdentities(context);
  unlistMaster(dataDir, name);
  const path = await retireMember(masterDirectory(dataDir, name));
  if (path !== undefined) report({ kind: "dataSetAside", name, path });
}

export const STEPS: Readonly<Record<Step["kind"], (name: string, context: StepContext) => Promise<void>>> = {
  add: addLearner,
  start: startMaster,
  restart: restartMaster,
  promote: (name, { view, clients, unlock }) => {
    // Catching up may take long, and `down` must not wait for it.
    unlock();
    return promoteMember(clients.connectTo(view.members), requireView(view, name));
  },
  remove: removeMaster,
  retire: retireMaster,
};
