import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import {
  holdsOurLog,
  isRemovedMaster,
  MACHINE_FORMAT,
  type MachineFile,
  masterDirectory,
  readClusterFile,
  readMachineFile,
  readStartRecord,
  replaceFile,
  writeMachineFile,
} from "../../cluster/directory/index.js";
import { kubeconfigPath, placeSharedKeys, prepareCertificates } from "../../cluster/pki/index.js";
import { type HttpsOptions, readKubeconfig } from "../../kube/client/index.js";
import { filled, hexId } from "../../lib/base/index.js";
import {
  type JoinToken,
  type MasterAnswer,
  ownAddresses,
  parseJoinToken,
  settingsPath,
  type WorkerAnswer,
} from "../../master/machine/index.js";
import { enrollNode, isSavedCertificateRefused, pinOf } from "../../node/process/index.js";
import { joinKubeconfigPath, nodeRoot, serviceProcesses, stopService } from "../service/index.js";
import { CliError, EXIT, type ExitCode } from "../../cli/errors.js";
import type { Out } from "../../cli/out.js";
import { secretOf } from "../../cli/secrets.js";
import { ok, warn } from "../../cli/style.js";
import { askToJoin, type Inviter, reachInviter, serverOf } from "./inviter.js";
import { launch } from "../machine/index.js";
import { alreadySetUp, machineDirOf, ownMaster, type PlaceFlags, placeOf, refuseOtherPlace, refuseSettings, refuseTakenPorts, refuseUnfitMachine, refuseUninstalled, rememberSpec } from "../machine/index.js";
import { reconnect } from "./reconnect.js";
import { printSettled } from "../machine/index.js";
import { deleteToken } from "../tokens/index.js";

export interface JoinFlags extends PlaceFlags {
  readonly master: string;
  readonly token?: string;
  readonly tokenFile?: string;
  readonly worker?: boolean;
}

interface Joining {
  readonly dataDir: string;
  /** As it will be, apart from what the cluster answers. */
  readonly machine: MachineFile & Required<Pick<MachineFile, "token">>;
  readonly token: JoinToken;
  readonly inviter: Inviter;
}

/** Adds this machine to a cluster; without a token, tells a machine that has joined where its cluster is now. */
export async function join(flags: JoinFlags, out: Out): Promise<ExitCode> {
  const member = flags.token === undefined && flags.tokenFile === undefined ? readMachineFile(machineDirOf(flags)) : undefined;
  if (member?.phase.kind !== "ready") return joinWithToken(flags, out);
  if (flags.worker && member.role !== "worker") throw alreadySetUp(member, "--worker");
  refuseOtherPlace(flags, member);
  await reconnect(machineDirOf(flags), member, serverOf(flags.master), out);
  return EXIT.done;
}

/** It can be repeated after any step; a master whose data is lost or outdated gets a new member. */
async function joinWithToken(flags: JoinFlags, out: Out): Promise<ExitCode> {
  const [dataDir, token, server] = [machineDirOf(flags), tokenOf(flags), serverOf(flags.master)];
  const existing = establishedMachine(dataDir, flags);
  const isDone = existing?.phase.kind === "ready" && existing.token?.id === token.id && !(await isRemoved(dataDir, existing));
  const machine = isDone ? existing : await enter(await prepare(dataDir, { flags, existing, token, server }), out);
  if (isDone) out.print(ok(out.style, `${machine.name} has joined with this token already`));
  if (machine.role === "master") await endToken(dataDir, server, token, out);
  const access = machine.role === "worker" ? await enroll(dataDir, machine) : undefined;
  const isUp = await launch({ dataDir, machine, wantsUnit: flags.service, ...filled({ access }) }, out);
  if (isUp && machine.role === "master") await printSettled(dataDir, out);
  return EXIT.done;
}

/** Such a machine joins anew, which also ends its service: a running node would keep its revoked certificate. */
const isRemoved = async (dataDir: string, { role, name }: MachineFile): Promise<boolean> =>
  role === "master"
    ? isRemovedMaster(dataDir, name)
    : isSavedCertificateRefused({ kubeconfig: joinKubeconfigPath(dataDir), name, directory: resolve(nodeRoot(dataDir), name) });

function tokenOf(flags: JoinFlags): JoinToken {
  if (flags.token !== undefined && flags.tokenFile !== undefined)
    throw new CliError("TE0002", "the token is given twice", { fix: "leave out the argument, or --token-file" });
  const text = secretOf("--token", flags.token, flags.tokenFile);
  const token = parseJoinToken(text ?? "");
  const fix = "trimast token create, on a master, prints the whole line";
  if (token === undefined) throw new CliError("TE0002", `the token is ${text === undefined ? "missing" : "not whole"}`, { fix });
  if (flags.worker && !flags.node) throw new CliError("TE0002", "a worker is a node alone, and --no-node leaves nothing of it");
  if (!flags.worker && token.proof === undefined)
    throw new CliError("TE0002", "this token is for workers", { fix: `add --worker; for a master: ${fix}` });
  return token;
}

/** After a failed first join, only the token claim is kept; all flags may change. */
function establishedMachine(dataDir: string, flags: JoinFlags): MachineFile | undefined {
  const machine = readMachineFile(dataDir);
  if (machine === undefined || (machine.phase.kind === "joining" && machine.settings === undefined)) return undefined;
  refuseUninstalled(machine);
  if ((machine.role === "worker") !== (flags.worker === true)) throw alreadySetUp(machine, "--worker");
  const { address: _mayHaveChanged, ...lasting } = flags;
  refuseOtherPlace(lasting, machine);
  return machine;
}

interface Given {
  readonly flags: JoinFlags;
  readonly existing: MachineFile | undefined;
  readonly token: JoinToken;
  readonly server: string;
}

async function prepare(dataDir: string, { flags, existing, token, server }: Given): Promise<Joining> {
  const inviter = await reachInviter(server, token);
  if (existing !== undefined) refuseOtherCluster(dataDir, existing, inviter);
  const kept = existing && { name: existing.name, node: existing.node !== undefined };
  const hasOldAddress = ownAddresses().some(({ address }) => address === existing?.address);
  const place = placeOf({ ...flags, ...kept }, hasOldAddress ? existing?.address : inviter.ownAddress);
  await refuseUnfitMachine(dataDir, place, flags);
  const earlier = readMachineFile(dataDir)?.token;
  const machine = {
    formatVersion: MACHINE_FORMAT,
    phase: { kind: "joining" },
    role: flags.worker ? "worker" : "master",
    ...place,
    ...filled({ settings: existing?.settings, node: existing?.node }),
    token: { id: token.id, claim: earlier?.claim ?? randomUUID() },
  } as const;
  return { dataDir, machine, token, inviter };
}

/** A line that is pasted on the wrong machine must not take that out of its cluster. A machine that missed a rotation has another CA too. */
function refuseOtherCluster(dataDir: string, { role, name, phase }: MachineFile, { access }: Inviter): void {
  const kubeconfig = role === "master" ? kubeconfigPath(dataDir) : joinKubeconfigPath(dataDir);
  if (!existsSync(kubeconfig) || phase.kind === "joining" || isRemovedMaster(dataDir, name)) return;
  if (pinOf(readKubeconfig(kubeconfig).ca ?? "") === pinOf(access.ca ?? "")) return;
  const isFellow = readClusterFile(dataDir)?.spec.masters.some((m) => m.name !== name && m.apiUrl === access.server) === true;
  if (role === "master" ? isFellow : serviceProcesses(dataDir).service === undefined) return;
  throw new CliError("TE1001", `this machine is the ${role} ${name}, and has joined with another CA than that of ${access.server}`, {
    fix:
      role === "master"
        ? "after a rotation, join at a master that this one knows; for another cluster: trimast uninstall, then again"
        : "if that is meant: systemctl stop trimast, then again",
  });
}

const enter = (joining: Joining, out: Out): Promise<MachineFile> =>
  joining.machine.role === "master" ? enterAsMaster(joining, out) : enterAsWorker(joining, out);

async function enterAsWorker({ dataDir, machine, inviter }: Joining, out: Out): Promise<MachineFile> {
  const { name, address, node } = machine;
  const settings = await askToJoin<WorkerAnswer>(inviter, { role: "worker", name, address });
  writeMachineFile(dataDir, machine);
  await stopService(dataDir);
  replaceFile(joinKubeconfigPath(dataDir), inviter.kubeconfig);
  await enroll(dataDir, machine);
  out.print(ok(out.style, `${name} at ${address} has joined as a worker`));
  return writeMachineFile(dataDir, { ...machine, phase: { kind: "ready" }, node: { ...settings, images: node?.images ?? [] } });
}

const enroll = (dataDir: string, { name }: MachineFile): Promise<HttpsOptions> =>
  enrollNode({ kubeconfig: joinKubeconfigPath(dataDir), root: nodeRoot(dataDir), name }).catch((error: Error) => {
    throw new CliError("TE1002", `${name} gets no certificate: ${error.message}`, { cause: error });
  });

async function enterAsMaster({ dataDir, machine, token, inviter }: Joining, out: Out): Promise<MachineFile> {
  const { name, address } = machine;
  const { becomeMember, storedIds } = await import("../member-data/index.js");
  const directory = masterDirectory(dataDir, name);
  const ids = await storedIds(directory);
  // A member that has run and lost its log must not come back under its id.
  const isUsable = ids !== undefined && (holdsOurLog(directory) || readStartRecord(directory)?.id !== hexId(ids.id));
  const before = readMachineFile(dataDir);
  // The claim is kept before it is sent. A master that runs goes on until the cluster has answered.
  writeMachineFile(
    dataDir,
    before?.settings === undefined ? machine : { ...before, token: { ...machine.token, id: before.token?.id ?? "" } },
  );
  const request = { role: "master", name, address, proof: token.proof ?? "", claim: machine.token.claim } as const;
  const answer = await askToJoin<MasterAnswer>(inviter, { ...request, ...(isUsable && { memberId: hexId(ids.id) }) });
  const admitted = writeMachineFile(dataDir, { ...machine, settings: answer.settings });
  await stopService(dataDir);
  await settle(dataDir, admitted, answer);
  const aside = answer.isMember ? undefined : await becomeMember(directory, answer);
  const ready = writeMachineFile(dataDir, { ...admitted, phase: { kind: "ready" } });
  const how = answer.isMember
    ? "is a member"
    : answer.hasReplaced
      ? "has replaced the silent master of its name, as a learner"
      : "has joined as a learner";
  out.print(ok(out.style, `${name} at ${address} ${how}   data ${dataDir}`));
  if (aside !== undefined) out.print(ok(out.style, `its earlier data is kept in ${aside}`));
  return ready;
}

async function endToken(dataDir: string, server: string, token: JoinToken, out: Out): Promise<void> {
  const admin = { ...readKubeconfig(kubeconfigPath(dataDir)), server };
  await deleteToken(admin, token.id).catch(({ message }: Error) =>
    out.complain(warn(out.errorStyle, `the token is used up, but still listed: ${message}   fix: trimast token rm ${token.id}`)),
  );
}

/** Writes the cluster's settings and keys, and certificates for this machine's address. */
async function settle(dataDir: string, machine: MachineFile, { settingsFile, keys, masters }: MasterAnswer): Promise<void> {
  // A file that is there was written for this machine.
  if (settingsFile !== undefined && !existsSync(settingsPath(dataDir))) replaceFile(settingsPath(dataDir), settingsFile);
  const { spec, master } = await ownMaster(dataDir, machine, masters);
  refuseSettings(spec);
  await refuseTakenPorts(master);
  placeSharedKeys(dataDir, keys);
  prepareCertificates(dataDir, spec, [master]);
  rememberSpec(dataDir, spec);
}
