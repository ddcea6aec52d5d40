import { resolve } from "node:path";
import { ControlRefused, controlPost, type PeerAddressRequest } from "../../cluster/control/index.js";
import { controlSocketPath, type MachineFile, type MasterSettings, signal } from "../../cluster/directory/index.js";
import { pollUntil, statusOf } from "../../cluster/members/index.js";
import { StatusError } from "../../kube/client/index.js";
import { hostOf, urlAt } from "../../master/machine/index.js";
import { moveToServer } from "../../node/process/index.js";
import { clusterIn } from "../observe/index.js";
import { askMemberOf } from "../observe/remote/index.js";
import { joinKubeconfigPath, nodeRoot, serviceProcesses, UNIT } from "../service/index.js";
import { CliError } from "../../cli/errors.js";
import type { Out } from "../../cli/out.js";
import { ok, warn } from "../../cli/style.js";

/** For each step: both services may be restarting with their new addresses. */
const STEP_MS_MAX = 20_000;
const POLL_MS = 300;
const WITH_TOKEN = "after trimast recover, remove or a missed rotation, join with a token: trimast token create, on a master";

/** `join` without a token: tells a machine of the cluster where one master is now. Its own certificates are the proof, and no data changes. */
export function reconnect(dataDir: string, machine: MachineFile, server: string, out: Out): Promise<void> {
  const { name, settings } = machine;
  return settings === undefined
    ? reconnectWorker({ dataDir, name, server }, out)
    : reconnectMaster({ dataDir, name, server }, settings, out);
}

interface Move {
  readonly dataDir: string;
  readonly name: string;
  readonly server: string;
}

async function reconnectMaster({ dataDir, name, server }: Move, { ports }: MasterSettings, out: Out): Promise<void> {
  const [host, socket] = [hostOf(server), controlSocketPath(dataDir, name)];
  const ask = askMemberOf(dataDir, clusterIn(dataDir));
  const other = await pollUntil(STEP_MS_MAX, () => ask(urlAt(host, ports.client)), POLL_MS);
  if (other === undefined)
    throw new CliError("TE1002", `no master with this cluster's certificates answers at ${urlAt(host, ports.client)}`, {
      fix: `name a master's present IP address, and start its service; ${WITH_TOKEN}`,
    });
  if (other.name === name) return out.print(ok(out.style, `${name} is the master at ${host}: run this command on the other machines`));
  const request: PeerAddressRequest = { id: other.id, url: urlAt(host, ports.peer) };
  const isLinked = async (): Promise<true | undefined> => {
    await controlPost(socket, "/peer-address", request).catch((error: unknown) => {
      if (error instanceof ControlRefused)
        throw new CliError("TE1002", `${name} does not take the address of ${other.name}: ${error.message}`, {
          fix: `after an upgrade: systemctl restart ${UNIT}; ${WITH_TOKEN}`,
        });
    });
    return (await statusOf({ socket }))?.peers.some((peer) => peer.name === other.name && peer.up) || undefined;
  };
  if (await pollUntil(STEP_MS_MAX, isLinked, POLL_MS))
    return out.print(ok(out.style, `${name} is connected to ${other.name} at ${host}, and learns the other masters' addresses from it`));
  if ((await statusOf({ socket })) === undefined)
    throw new CliError("TE1002", `the master ${name} does not run`, { fix: `systemctl start ${UNIT}, then again; ${WITH_TOKEN}` });
  throw new CliError("TE1002", `${name} gets no link to ${other.name} at ${request.url}`, {
    fix: `open that port; journalctl -u ${UNIT} shows a refusal; ${WITH_TOKEN}`,
  });
}

async function reconnectWorker({ dataDir, name, server }: Move, out: Out): Promise<void> {
  const place = { kubeconfig: joinKubeconfigPath(dataDir), name, directory: resolve(nodeRoot(dataDir), name) };
  await moveToServer(place, server, AbortSignal.timeout(STEP_MS_MAX)).catch((error: Error) => {
    const isRefused = error instanceof StatusError && error.status.code === 401;
    const fix = isRefused ? WITH_TOKEN : `name a master's present address, and connect the masters first; ${WITH_TOKEN}`;
    throw new CliError("TE1002", `${name} cannot use ${server}: ${error.message}`, { fix, cause: error });
  });
  const { service, node } = serviceProcesses(dataDir);
  // The service starts it again, and its containers go on.
  if (node !== undefined) signal(node, "SIGTERM");
  out.print(ok(out.style, `${name} now uses ${server}, and learns the other masters' addresses from it`));
  if (service === undefined) out.print(warn(out.style, `its service does not run   fix: systemctl start ${UNIT}`));
}
