import { resolve } from "node:path";
import { ControlRefused, controlPost, type PeerAddressRequest } from "../../cluster/control/index.ts";
import { controlSocketPath, type MachineFile, type MasterSettings, signal } from "../../cluster/directory/index.ts";
import { pollUntil, statusOf } from "../../cluster/members/index.ts";
import { StatusError } from "../../kube/client/index.ts";
import { hostOf, httpsUrl } from "../../master/machine/index.ts";
import { switchApiServer } from "../../node/process/index.ts";
import { OperationError } from "../base/index.ts";
import { alreadySetUpError, throwIfSetupDiffers } from "../machine/index.ts";
import { requireClusterFile } from "../observe/index.ts";
import { createStatusFetcher } from "../observe/remote/index.ts";
import { joinKubeconfigPath, nodeRoot, readServiceProcesses, SYSTEMD_UNIT_NAME } from "../service/index.ts";
import type { JoinOptions } from "./join.ts";

/** The timeout for each step. It is generous because Trimast may be restarting with a new address on both this machine and the other. */
const STEP_TIMEOUT_MS = 20_000;
const POLL_MS = 300;
const JOIN_WITH_TOKEN_HINT =
  "after trimast recover, trimast remove or a missed CA rotation, run trimast token create on a master and join with that token";

export type ReconnectResult =
  /** The address is this machine's own, so there was nothing to do. */
  | { readonly kind: "ownAddress"; readonly host: string }
  | { readonly kind: "master"; readonly peer: string; readonly host: string }
  | { readonly kind: "worker"; readonly isServiceRunning: boolean };

/**
 * Implements `trimast join ADDRESS` without a token. It reconnects an existing member of the cluster after IP addresses
 * have changed, by giving it the current address of one master. The machine authenticates with its own certificates,
 * and no data is modified.
 */
export async function reconnectMachine(options: Omit<JoinOptions, "token">, machine: MachineFile): Promise<ReconnectResult> {
  if (options.role === "worker" && machine.role !== "worker") throw alreadySetUpError(machine, "--worker");
  throwIfSetupDiffers(options, machine);
  const target = { dataDir: options.dataDir, name: machine.name, server: options.server };
  // Only masters have `settings`.
  return machine.settings === undefined ? reconnectWorker(target) : reconnectMaster(target, machine.settings);
}

interface ReconnectTarget {
  readonly dataDir: string;
  readonly name: string;
  readonly server: string;
}

async function reconnectMaster({ dataDir, name, server }: ReconnectTarget, { ports }: MasterSettings): Promise<ReconnectResult> {
  const [host, socket] = [hostOf(server), controlSocketPath(dataDir, name)];
  const fetchStatus = createStatusFetcher(dataDir, requireClusterFile(dataDir));
  const peerStatus = await pollUntil(STEP_TIMEOUT_MS, () => fetchStatus(httpsUrl(host, ports.client)), POLL_MS);
  if (peerStatus === undefined)
    throw new OperationError("cannotJoin", `no master with this cluster's certificates responds at ${httpsUrl(host, ports.client)}`, {
      fix: `specify a master's current IP address, and start its service; ${JOIN_WITH_TOKEN_HINT}`,
    });
  if (peerStatus.name === name) return { kind: "ownAddress", host };
  const request: PeerAddressRequest = { id: peerStatus.id, url: httpsUrl(host, ports.peer) };
  const tryConnect = async (): Promise<true | undefined> => {
    // Tell the local master, through its control socket, at which URL it now finds that peer.
    await controlPost(socket, "/peer-address", request).catch((error: unknown) => {
      if (error instanceof ControlRefused)
        throw new OperationError("cannotJoin", `${name} rejected the address of ${peerStatus.name}: ${error.message}`, {
          fix: `if Trimast was upgraded, run systemctl restart ${SYSTEMD_UNIT_NAME}; ${JOIN_WITH_TOKEN_HINT}`,
        });
    });
    const isConnected = (await statusOf({ socket }))?.peers.some((peer) => peer.name === peerStatus.name && peer.up);
    return isConnected ? true : undefined;
  };
  if (await pollUntil(STEP_TIMEOUT_MS, tryConnect, POLL_MS)) return { kind: "master", peer: peerStatus.name, host };
  if ((await statusOf({ socket })) === undefined)
    throw new OperationError("cannotJoin", `the master ${name} is not running`, {
      fix: `systemctl start ${SYSTEMD_UNIT_NAME}, then repeat the command; ${JOIN_WITH_TOKEN_HINT}`,
    });
  throw new OperationError("cannotJoin", `${name} cannot connect to ${peerStatus.name} at ${request.url}`, {
    fix: `open that port, or check journalctl -u ${SYSTEMD_UNIT_NAME} for a rejected connection; ${JOIN_WITH_TOKEN_HINT}`,
  });
}

async function reconnectWorker({ dataDir, name, server }: ReconnectTarget): Promise<ReconnectResult> {
  const credentials = { kubeconfig: joinKubeconfigPath(dataDir), name, directory: resolve(nodeRoot(dataDir), name) };
  await switchApiServer(credentials, server, AbortSignal.timeout(STEP_TIMEOUT_MS)).catch((error: Error) => {
    const isUnauthorized = error instanceof StatusError && error.status.code === 401;
    const fix = isUnauthorized
      ? JOIN_WITH_TOKEN_HINT
      : `specify a master's current address, and reconnect the masters to each other first; ${JOIN_WITH_TOKEN_HINT}`;
    throw new OperationError("cannotJoin", `${name} cannot use ${server}: ${error.message}`, { fix, cause: error });
  });
  const { service, node } = readServiceProcesses(dataDir);
  // Terminate the node process, so that the service restarts it with the new address. Its containers keep running.
  if (node !== undefined) signal(node, "SIGTERM");
  return { kind: "worker", isServiceRunning: service !== undefined };
}
