import { isHealthy } from "../../cluster/control/index.js";
import {
  controlSocketPath,
  MACHINE_DIRECTORY,
  type MachineFile,
  masterDirectory,
  writeMachineFile,
} from "../../cluster/directory/index.js";
import { pollUntil, statusOf } from "../../cluster/members/index.js";
import { kubeconfigPath, prepareCertificates } from "../../cluster/pki/index.js";
import { type Node, RESOURCES } from "../../kube/api/index.js";
import { type HttpsOptions, readKubeconfig } from "../../kube/client/index.js";
import { hexId } from "../../lib/base/index.js";
import { SILENT } from "../../lib/host/index.js";
import { changeRecovery, untilAccepted } from "../../master/machine/index.js";
import { withClient } from "../../node/process/index.js";
import { hasSystemd, installUnit, serviceProcesses, UNIT, unitWarnings } from "../service/index.js";
import { CliError, EXIT } from "../../cli/errors.js";
import { asTyped, quoted } from "../../cli/hints.js";
import { isReady } from "../../cli/nodes/node-releases.js";
import type { Out } from "../../cli/out.js";
import { useKubeconfig } from "../../cli/platform.js";
import { ok, warn } from "../../cli/style.js";
import { startError } from "../../cli/verbs/master.js";
import { installedProgram, ownMaster, rememberSpec } from "./place.js";
import { type Invitation, invite } from "../tokens/index.js";

/** A joiner first receives the whole store. */
const READY_MS_MAX = 10 * 60_000;
const API_READY_MS_MAX = 120_000;
/** The machines that make a cluster of one highly available. */
const INVITATIONS = 2;

/**
 * Ends the phase `founding`: runs the only master in this process, for as long as it takes to make tokens for the next machines. If it has no
 * log yet, this start founds the cluster, which that of a service never does.
 */
export async function finishFounding(dataDir: string, { recovery, ...machine }: MachineFile): Promise<readonly Invitation[]> {
  const { spec, master } = await ownMaster(dataDir, machine, []);
  const { name, apiUrl: server = "" } = master;
  prepareCertificates(dataDir, spec, [master]);
  rememberSpec(dataDir, spec);
  const { startMaster } = await import("../../master/process/index.js");
  let fail: (error: unknown) => void = () => {};
  const { front: _front, holdFront: _held, backups: _backups, ...alone } = spec;
  const running = await startMaster({
    cluster: { ...alone, loops: [], dashboard: "off" },
    ...{ name, dataDir: masterDirectory(dataDir, name), clusterDir: dataDir, initialState: "new", dataDecides: true },
    ...{ log: SILENT, fatal: (error) => fail(error) },
  }).catch(async (error: unknown) => Promise.reject(await startError(name, error)));
  const invitations: Invitation[] = [];
  try {
    await new Promise((resolve, reject) => {
      fail = reject;
      setTimeout(reject, API_READY_MS_MAX, new CliError("TE0402", `the API of ${name} did not become ready`)).unref();
      running.serving?.then(resolve, reject);
    });
    const record = recovery && { ...recovery, clusterId: hexId(running.member.parts.config.clusterId) };
    if (record !== undefined) await untilAccepted((context) => changeRecovery(running.api, { ...context, user: "root" }, () => record));
    const access = { ...readKubeconfig(kubeconfigPath(dataDir)), server };
    while (invitations.length < INVITATIONS) invitations.push(await inviteWhenServed(dataDir, access));
  } finally {
    await running.stop({ transfer: false });
  }
  writeMachineFile(dataDir, { ...machine, phase: { kind: "ready" } });
  return invitations;
}

/** On a slow machine the API is busy with its first objects for a while after it is ready. */
async function inviteWhenServed(dataDir: string, access: HttpsOptions): Promise<Invitation> {
  let why = "";
  const attempt = (): Promise<Invitation | undefined> =>
    invite(dataDir, access, "master").catch(({ message }: Error) => {
      why = message;
      return undefined;
    });
  const invitation = await pollUntil(API_READY_MS_MAX, attempt, POLL_MS);
  if (invitation === undefined) throw new CliError("TE0402", `no token could be made: ${why}`, { fix: "repeat the command" });
  return invitation;
}

export function printInvitations(dataDir: string, invitations: readonly Invitation[], out: Out): void {
  const more = `trimast token create${inMachine(dataDir)}`;
  out.print(`\n  Run one line on each further master. A line is good once, for an hour; \`${more}\` prints another, also for --worker.\n`);
  for (const { command } of invitations) out.print(`    ${command}\n`);
  out.print(`  For kubectl here: ${useKubeconfig(kubeconfigPath(dataDir))}`);
}
const inMachine = (dataDir: string): string => (dataDir === MACHINE_DIRECTORY ? "" : ` --data-dir ${quoted(dataDir)}`);

export interface Launch {
  readonly dataDir: string;
  readonly machine: MachineFile;
  readonly wantsUnit: boolean;
  /** A worker's. Default: the administrator's. */
  readonly access?: HttpsOptions;
}

/** Starts the service and waits for it; or prints what to run, and resolves with false. */
export async function launch({ dataDir, machine, wantsUnit, access }: Launch, out: Out): Promise<boolean> {
  if (wantsUnit && hasSystemd()) {
    await installUnit({ dataDir, node: process.execPath, program: installedProgram(), stayDownCode: EXIT.stayDown }).catch(
      (error: Error) => {
        throw new CliError("TE0104", `the service cannot be started: ${error.message}`, { fix: `systemctl status ${UNIT}` });
      },
    );
    out.print(ok(out.style, `${UNIT} is started, and starts with the machine`));
    for (const warning of unitWarnings(process.execPath, process.env)) out.complain(warn(out.errorStyle, warning));
  } else if (serviceProcesses(dataDir).service === undefined) {
    out.print(
      warn(out.style, asTyped(`have a service manager run this, and start it again whenever it ends: trimast serve${inMachine(dataDir)}`)),
    );
    return false;
  }
  const { name, role, node } = machine;
  if (role === "master")
    await waitFor(dataDir, `master ${name}`, () => statusOf({ socket: controlSocketPath(dataDir, name) }).then(isHealthy), out);
  if (node !== undefined)
    await waitFor(dataDir, `node ${name}`, () => isNodeReady(access ?? readKubeconfig(kubeconfigPath(dataDir)), name), out);
  return true;
}

/** A service that is not seen for so long has ended for good, or ends at each start. */
const ABSENT_MS_MAX = 60_000;

async function waitFor(dataDir: string, what: string, isReady: () => Promise<boolean>, out: Out): Promise<void> {
  let seen = { pid: 0, sinceMs: performance.now() };
  let steadyMs = performance.now();
  const outcome = await pollUntil(
    READY_MS_MAX,
    async () => {
      const [pid, nowMs] = [serviceProcesses(dataDir).service?.pid ?? 0, performance.now()];
      if (pid !== seen.pid) seen = { pid, sinceMs: nowMs };
      if (pid !== 0 && nowMs - seen.sinceMs > ABSENT_MS_MAX / 2) steadyMs = nowMs;
      if (await isReady()) return "ready";
      return nowMs - steadyMs > ABSENT_MS_MAX ? "absent" : undefined;
    },
    POLL_MS,
  );
  const why = outcome === "absent" ? "its service does not stay up" : "it may still be catching up";
  if (outcome !== "ready") throw new CliError("TE0402", `${what} is not ready: ${why}`, { fix: `journalctl -u ${UNIT}` });
  out.print(ok(out.style, `${what} is ready`));
}
const POLL_MS = 200;

export function isNodeReady(access: HttpsOptions, name: string): Promise<boolean> {
  return withClient(access, "trimast", (client) => client.resource<Node>(RESOURCES.nodes).get(name)).then(isReady, () => false);
}
