import {
  type ClusterFile,
  clusterKindOf,
  DirectoryLocked,
  holdsOurLog,
  isRemovedMaster,
  isSpread,
  livingMasters,
  MasterFailed,
  masterDirectory,
  readClusterFile,
  refuseUnfinishedRestore,
} from "../../cluster/directory/index.js";
import { MasterStuck, startMasters } from "../../cluster/members/index.js";
import { answersAt, isOwnAddress } from "../../cluster/processes/index.js";
import { advise, type ClusterSpec, type MasterSpec, pick } from "../../cluster/settings/index.js";
import { filled, hexId, present } from "../../lib/base/index.js";
import { AdmissionRefused, untilAccepted } from "../../master/machine/index.js";
import { clusterIn, masterName, refuseBesideOriginal, Started } from "../../operations/observe/index.js";
import { isQuorumLost } from "../../operations/observe/remote/index.js";
import { keepSchedulerConfig } from "../../operations/start/index.js";
import { tlsFor } from "../../operations/store-tls/index.js";
import { EtcdError } from "../../store/etcd/api/index.js";
import { RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { quoted } from "../hints.js";
import { explained, type KvFlags, userOf } from "../kv/kv.js";
import { KV_TIMEOUT_MS } from "../limits.js";
import type { Out } from "../out.js";
import { ownDataDirOf } from "../resolve.js";
import { settingsOfMaster } from "../settings.js";
import { ok, warn } from "../style.js";
import { durationOf } from "./faults.js";
import { start } from "./lifecycle.js";

export interface RejoinFlags extends KvFlags {
  readonly config?: string;
}

interface Target {
  readonly dataDir: string;
  readonly spec: ClusterSpec;
  readonly master: MasterSpec;
  /** All masters are this directory's, as with `up`: this command starts them. */
  readonly isLocal: boolean;
  readonly timeoutMs: number;
}

/** Makes a master a new member of the cluster that the others have. */
export async function rejoin(name: string, flags: RejoinFlags, out: Out): Promise<ExitCode> {
  const target = await targetOf(name, flags);
  const { dataDir, master, timeoutMs } = target;
  const started = new Started(dataDir);
  if (target.isLocal) await startOthers(target, started, out);
  const { rejoinMember } = await import("../../operations/member-data/index.js");
  const clients = clientsOf(target, flags);
  try {
    const { api, endpoint } = await chooseMember(target, clients);
    const done = await rejoinMember({ api, master, dataDir: masterDirectory(dataDir, name), timeoutMs }).catch(async (error: unknown) => {
      throw await explain(target, clients, explained(error, [endpoint], timeoutMs));
    });
    if (done.removedId !== undefined) out.print(ok(out.style, `removed member ${done.removedId}`));
    if (done.setAside !== undefined) out.print(ok(out.style, `the earlier data of ${name} is kept in ${done.setAside}`));
    out.print(ok(out.style, `${name} is member ${done.id} of cluster ${done.clusterId}`));
    if (target.isLocal) {
      const code = await start([name], { dataDir }, out);
      started.check();
      if (code === EXIT.done) await promote(api, done.id, out);
      return code;
    }
  } finally {
    for (const { api } of clients) api.close();
  }
  const config = flags.config === undefined ? "" : ` --config ${quoted(flags.config)}`;
  out.print(`    next: start its service, or trimast master --name ${name} --data-dir ${quoted(dataDir)}${config}`);
  return EXIT.done;
}

/** A master takes its vote by itself, but an attached `up` may have started it from an earlier release, which does not. */
async function promote(api: RemoteEtcd, id: string, out: Out): Promise<void> {
  await untilAccepted(async (context) => {
    const learner = (await api.memberList(context, { linearizable: true })).members.find((m) => m.isLearner && hexId(m.id) === id);
    if (learner !== undefined) await api.memberPromote(context, learner.id);
  }).catch((error: Error) => {
    if (error instanceof EtcdError && error.code === "notLearner") return;
    out.complain(warn(out.errorStyle, `it has no vote yet: ${error.message}   fix: if that lasts, etcdctl member promote ${id}`));
  });
}

async function targetOf(name: string, flags: RejoinFlags): Promise<Target> {
  const dataDir = ownDataDirOf(flags.dataDir, process.env);
  refuseUnfinishedRestore(dataDir);
  refuseBesideOriginal(dataDir);
  const isConfigured = pick(flags.config, "config", process.env) !== undefined;
  const { spec } = isConfigured ? await settingsOfMaster(flags) : clusterIn(dataDir);
  masterName(spec, name);
  const master = present(
    spec.masters.find((m) => m.name === name),
    "a master that was found by name",
  );
  if (spec.masters.length === 1)
    throw new CliError("TE0203", `${name} is the only master: there is no other one to copy the data from`, {
      fix: `move ${quoted(masterDirectory(dataDir, name))} away, then: trimast snapshot restore FILE --data-dir ${quoted(dataDir)}`,
    });
  const isLocal = !isConfigured && !isSpread(spec, master);
  const file = readClusterFile(dataDir);
  if (file !== undefined && livingMasters(file).some((m) => m.name === name))
    throw new CliError("TE0203", `${name} is running`, {
      fix: isLocal ? `trimast kill ${name}, then again` : "stop its service, then again",
    });
  await refuseOtherMachine(master);
  return { dataDir, spec, master, isLocal, timeoutMs: durationOf(flags.timeout, "--timeout") ?? KV_TIMEOUT_MS };
}

/** Typed on the wrong machine, the command would remove a member that works. */
async function refuseOtherMachine(master: MasterSpec): Promise<void> {
  const { name, peerUrls, advertisePeerUrls } = master;
  const isOwn = await Promise.all(peerUrls.map(isOwnAddress));
  if (isOwn.includes(false)) throw new CliError("TE0203", `${name} runs on another machine`, { fix: "repeat the command there" });
  const answering = await Promise.all(advertisePeerUrls.map(answersAt));
  const url = advertisePeerUrls[answering.indexOf(true)];
  if (url !== undefined)
    throw new CliError("TE0203", `${name} is running, or another program listens at ${url}`, {
      fix: "stop it, then repeat the command on its machine",
    });
}

/** `up` does not start a cluster with a master that is refused. One at a time, because another one may fail too. */
async function startOthers({ dataDir, spec, master }: Target, started: Started, out: Out): Promise<void> {
  for (const { name } of spec.masters) {
    const file = clusterIn(dataDir);
    const isDown = !livingMasters(file).some((m) => m.name === name);
    if (name === master.name || !isDown || isRemovedMaster(dataDir, name) || !holdsOurLog(masterDirectory(dataDir, name))) continue;
    started.add(name);
    try {
      await startMasters(dataDir, { file, spec: await keepSchedulerConfig(dataDir, file.spec) }, [name]);
      out.print(ok(out.style, `${name} started`));
    } catch (error) {
      if (!(error instanceof MasterFailed || error instanceof MasterStuck)) throw error;
      out.complain(warn(out.errorStyle, error.message));
      if (error instanceof MasterFailed) started.addFailed(name);
    }
  }
}

interface Client {
  readonly endpoint: string;
  readonly api: RemoteEtcd;
  readonly options: Omit<RemoteOptions, "endpoints">;
}

function clientsOf({ dataDir, spec, master }: Target, flags: RejoinFlags): readonly Client[] {
  const named = pick(flags.endpoints, "endpoints", process.env)?.value.split(",");
  const endpoints = named?.map((url) => url.trim()) ?? spec.masters.flatMap((m) => (m === master ? [] : m.advertiseClientUrls.slice(0, 1)));
  const file: ClusterFile = { formatVersion: 1, spec, origin: "", masters: [] };
  const options = filled({ tls: tlsFor(flags, endpoints, { dataDir, file }), user: userOf(flags), ignoreProxy: named === undefined });
  return endpoints.map((endpoint) => ({ endpoint, options, api: new RemoteEtcd({ endpoints: [endpoint], ...options }) }));
}

/** Each is asked by itself: after a mistake they may be members of different clusters. Those with a quorum come first. */
async function chooseMember(target: Target, clients: readonly Client[]): Promise<Client> {
  let failure: unknown;
  for (const linearizable of [true, false]) {
    const context = { deadlineMonotonicMs: performance.now() + target.timeoutMs };
    const outcomes = await Promise.allSettled(
      clients.map(async (client) => ({ client, ...(await client.api.memberList(context, { linearizable })) })),
    );
    const answers = outcomes.flatMap((outcome) => (outcome.status === "fulfilled" ? [outcome.value] : []));
    const clusters = new Set(answers.map(({ header, members }) => [header.clusterId, ...members.map((m) => m.id)].join()));
    if (clusters.size > 1) {
      const which = answers.map(
        ({ client, header, members }) => `${client.endpoint}: ${hexId(header.clusterId)} with ${members.length} members`,
      );
      throw new CliError("TE0120", `the other masters are not one cluster (${which.join("; ")})`, {
        fix: "repeat the command with --endpoints and a master of the cluster that is right",
      });
    }
    if (answers[0] !== undefined) return answers[0].client;
    failure = outcomes.find((outcome) => outcome.status === "rejected")?.reason;
  }
  const endpoints = clients.map(({ endpoint }) => endpoint);
  throw await explain(target, clients, explained(failure, endpoints, target.timeoutMs));
}

async function explain({ dataDir, master, timeoutMs }: Target, clients: readonly Client[], error: unknown): Promise<unknown> {
  if (error instanceof DirectoryLocked)
    return new CliError("TE0301", error.message, { fix: `stop ${master.name}, then again`, cause: error });
  if (error instanceof AdmissionRefused)
    return new CliError("TE0203", error.message, {
      fix: "if that one is gone for good: etcdctl member remove ID, then again",
      cause: error,
    });
  if (!(error instanceof CliError && (error.code === "TE0403" || error.code === "TE0501"))) return error;
  const endpoints = clients.map(({ endpoint }) => endpoint);
  // Silence is no reason to force a new cluster: the others may have a quorum behind a broken link.
  if (!(await isQuorumLost(endpoints, (urls) => ({ ...clients[0]?.options, endpoints: urls }), timeoutMs)))
    return new CliError(error.code, `${error.message}: whether the other masters have a quorum is unknown from here`, {
      fix: "start them, or run trimast status on their machines; then again",
      cause: error,
    });
  const force = advise("majorityLost", clusterKindOf(dataDir, "master"), { dataDir });
  return new CliError("TE0401", `the other masters have no quorum: ${error.message}`, {
    fix: `start them. If a majority is lost for good, ${force} for the one with the newest data, then ${advise("memberLost", "master", { name: master.name, dataDir })}`,
    cause: error,
  });
}
