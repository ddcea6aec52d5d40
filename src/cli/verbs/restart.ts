import { existsSync } from "node:fs";
import { isHealthy } from "../../cluster/control/index.js";
import {
  argumentsPath,
  clusterKindOf,
  isMachineDirectory,
  isOnNetwork,
  livingSupervisor,
  refuseUnfinishedRestore,
} from "../../cluster/directory/index.js";
import { type ClusterView, type MemberView, restartMasters, STATUS_TIMEOUT_MS } from "../../cluster/members/index.js";
import { endForSuccessors } from "../../cluster/processes/index.js";
import { advise, VERSION } from "../../cluster/settings/index.js";
import { findReady } from "../../kube/client/index.js";
import { filled, present } from "../../lib/base/index.js";
import { apiUrlOf, readAdmin } from "../../operations/observe/api/index.js";
import {
  clusterIn,
  masterName,
  masterNames,
  observe,
  observeEverywhere,
  refuseBesideOriginal,
  Started,
} from "../../operations/observe/index.js";
import { tlsFor } from "../../operations/store-tls/index.js";
import { RemoteAdmin } from "../../store/etcd/rpc/client/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { findWorkers } from "../../operations/restart/index.js";
import { apart, restartThese } from "../nodes/container-nodes.js";
import type { Out } from "../out.js";
import { quorumLines } from "../printers.js";
import { dataDirOf } from "../resolve.js";
import { type Restartable, restartInTurn } from "../../operations/restart/index.js";
import { warnOfStored } from "../warnings.js";
import { explaining, type LifeFlags, membersAmong, startWhatIsDown, withConfig } from "./lifecycle.js";

/** Restarts masters and nodes. With --rolling and no names, all run what is installed afterwards: that is how a cluster is upgraded. */
export async function restart(names: readonly string[], { rolling = false, ...flags }: LifeFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  refuseUnfinishedRestore(dataDir);
  const view = await observeEverywhere(dataDir);
  const { file } = view;
  const { nodes, masters } = apart(dataDir, file, names);
  const named = names.length > 0;
  const chosen = named ? masters.map((name) => findMaster(view, name)) : view.members.filter((m) => m.state !== "removed");
  if (rolling || isRunByServices(dataDir, view)) chosen.sort((a, b) => rank(a) - rank(b));
  const started = new Started(dataDir);
  const run = { dataDir, started, out };
  if (isRunByServices(dataDir, view)) {
    const wanted = chosen.filter((m) => rolling || named || file.masters.some((own) => own.name === m.name));
    await restartInTurn(
      wanted.map((m) => asRestartable(dataDir, m, byService(dataDir, m))),
      { ...run, keepsQuorum: rolling || wanted.length > 1 },
    );
  } else {
    const own = chosen.map((m) => m.name).filter((name) => named || file.spec.masters.some((m) => m.name === name));
    const wanted = membersAmong(dataDir, file, masterNames(file.spec, own), { named });
    await warnOfStored({ ...file, spec: (await withConfig(dataDir, file)).spec }, out);
    const each = wanted.map((name) => asRestartable(dataDir, findMaster(view, name), () => restartHere(dataDir, [name], started)));
    const together = { name: wanted.join(","), restart: () => restartHere(dataDir, wanted, started) };
    if (wanted.length > 0) await restartInTurn(rolling ? each : [together], { ...run, keepsQuorum: rolling });
    started.add(...(await restartThese(dataDir, nodes, out)));
    if (!named) await restartProcesses(dataDir, started, out);
  }
  if (rolling && !named) await restartInTurn(await findWorkers(dataDir, view, out), { ...run, keepsQuorum: false });
  for (const line of quorumLines(out.style, await observeEverywhere(dataDir))) out.print(line);
  started.check();
  return EXIT.done;
}

function findMaster({ members }: ClusterView, name: string): MemberView {
  const member = present(
    members.find((m) => m.name === masterName({ masters: members }, name)),
    "a master that was found by name",
  );
  if (member.state === "removed") throw new CliError("TE0203", `${name} was removed from the cluster`);
  return member;
}

/** Silent and unhealthy ones first, which may give the quorum room. The leader last: one election instead of one for each master. */
function rank({ status }: MemberView): number {
  if (status === undefined) return -2;
  return isHealthy(status) ? ["learner", "follower", "leader"].indexOf(status.role) : -1;
}

/** A master that this command started would run beside the one of the service. */
function isRunByServices(dataDir: string, { file, members }: ClusterView): boolean {
  // Releases before 0.4.0 do not report what runs them, but only masters that a command has started have a file of arguments.
  const isOfService = ({ name, state, status }: MemberView): boolean =>
    state === "running" && (status?.service !== undefined || !existsSync(argumentsPath(dataDir, name)));
  return isMachineDirectory(dataDir) || (isOnNetwork(file.spec) && members.some(isOfService));
}

/** A master is back when it is healthy and serves the API. One that was not cannot become so before the next ones have brought a quorum. */
function asRestartable(dataDir: string, before: MemberView, restart: () => Promise<void>): Restartable {
  const { name } = before;
  const progress: Restartable["progress"] = async (beganMs) => {
    const { file, members } = await observeEverywhere(dataDir);
    const needsOthers = !isHealthy(before.status) && !members.some((m) => isHealthy(m.status));
    const status = members.find((m) => m.name === name)?.status;
    if (status === undefined || status.upMs >= performance.now() - beganMs) return "silent";
    const api = apiUrlOf(file.spec, before);
    const serves = async (): Promise<boolean> => api === undefined || (await findReady([api], readAdmin(dataDir))).ready !== undefined;
    return needsOthers || (isHealthy(status) && (await serves())) ? { release: status.version ?? null } : "starting";
  };
  return { name, restart, progress };
}

const FORMER_UNIT = "; with the unit from the manual of 0.3.0: systemctl restart trimast";

/** The master ends itself, and its service starts what is installed there. Throws now if it could not, before any other is stopped. */
function byService(dataDir: string, { name, status, clientUrl }: MemberView): () => Promise<void> {
  if (status === undefined)
    throw new CliError("TE0203", `${name} does not answer: nothing was restarted`, {
      fix: `${advise("mastersDown", clusterKindOf(dataDir))}; for one that is gone for good, trimast status shows what to do`,
    });
  if (status.service === undefined)
    throw new CliError("TE0203", `${name} runs an earlier release, or not under a service: nothing was restarted`, {
      fix: `${advise("needsRestart", isMachineDirectory(dataDir) ? "init" : "master")}, on one machine after the other${isMachineDirectory(dataDir) ? "" : FORMER_UNIT}`,
    });
  return async () => {
    const tls = tlsFor({}, [clientUrl], { dataDir, file: clusterIn(dataDir) });
    const admin = new RemoteAdmin({ endpoints: [clientUrl], ignoreProxy: true, ...filled({ tls }) });
    await admin
      .restart({ deadlineMonotonicMs: performance.now() + 5 * STATUS_TIMEOUT_MS })
      .catch(({ message }: Error) => Promise.reject(new CliError("TE0204", `${name} did not take the restart: ${message}`)))
      .finally(() => admin.close());
  };
}

async function restartHere(dataDir: string, names: readonly string[], started: Started): Promise<void> {
  refuseBesideOriginal(dataDir);
  await explaining(dataDir, restartMasters(dataDir, await withConfig(dataDir, clusterIn(dataDir)), names));
  started.add(...names);
  const supervisor = livingSupervisor(clusterIn(dataDir));
  if (supervisor !== undefined) await refuseOtherRelease(dataDir, names, supervisor.pid);
}

/** `up` starts masters from the package that it was started from, which is not always the one of this command. */
async function refuseOtherRelease(dataDir: string, names: readonly string[], up: number): Promise<void> {
  const { members } = await observe(dataDir);
  const other = members.find(({ name, status }) => names.includes(name) && status !== undefined && status.version !== VERSION);
  if (other === undefined) return;
  const version = other.status?.version;
  const release = version === undefined ? "an older release" : `release ${version}`;
  throw new CliError("TE0207", `${other.name} runs ${release} again: trimast up (pid ${up}) started it. This is release ${VERSION}`);
}

/** Containers go on. Processes of an attached `up` are its own. */
async function restartProcesses(dataDir: string, started: Started, out: Out): Promise<void> {
  const file = clusterIn(dataDir);
  if (livingSupervisor(file) !== undefined) return;
  await endForSuccessors(file);
  await startWhatIsDown(dataDir, started, out);
}
