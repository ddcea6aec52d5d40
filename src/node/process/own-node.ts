import { dirname, join, resolve } from "node:path";
import { readClusterFile } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import type { ProcessArguments } from "../../cluster/processes/index.ts";
import { containerNodeNames } from "../../cluster/processes/index.ts";
import { createNodeLog } from "../../lib/host/node/index.ts";
import { deleteFormerNodes } from "./former-nodes.ts";
import { runKubelet } from "./kubelet.ts";

export interface OwnNodeArguments extends ProcessArguments {
  /** Archives of images that pods may use. */
  readonly images?: readonly string[];
  readonly seccompDefault?: boolean;
  readonly podLogsDir?: string;
  readonly containerLogsDir?: string;
  /** Of several on a machine. Default: 1. */
  readonly number?: number;
  /** The node was killed: its pods are ended, and this process with them. */
  readonly endsPods?: boolean;
}
/** Containers that do not end when they are told to are killed after the grace of their pods: the process waits no longer for them. */
const STOP_MS_MAX = 20_000;

export interface OwnNodePlace {
  /** The folder of all that it writes. */
  readonly root: string;
  /** Without root: the file of the network namespace that pods are joined to. */
  readonly network: string | undefined;
}

/** The body of the process that runs containers beside the masters of this machine. They end with the cluster, as with a machine. */
export async function runOwnNode(args: OwnNodeArguments, place: OwnNodePlace): Promise<void> {
  const leaving = new AbortController();
  const starting = start(args, place, leaving.signal);
  // Pods may run before startup is complete, and must be shut down in that case too. Without an API there are none.
  let isStopping = false;
  // May be called again while pods end: `down` signals this process, and the `up` that it belongs to ends before it.
  const stop = (): void => {
    if (isStopping) return;
    isStopping = true;
    setTimeout(() => process.exit(1), STOP_MS_MAX).unref();
    leaving.abort();
    starting
      .then(({ end }) => end())
      .then(
        () => process.exit(0),
        () => process.exit(1),
      );
  };
  process.on("SIGTERM", stop);
  process.on("SIGINT", stop);
  // Inside of namespaces it belongs to the process that waits outside.
  if (args.attached || place.network !== undefined) process.once("disconnect", stop);
  const { ready } = await starting;
  await ready.catch((error: unknown) => {
    // During a shutdown the masters stop too. That is not a failure, and the pods are being shut down.
    if (!leaving.signal.aborted) throw error;
    return new Promise(() => {});
  });
}

/** After the node's process was killed, as its machine would have been. */
export async function endPodsOf({ kubeconfig, number = 1 }: OwnNodeArguments, { root, network }: OwnNodePlace): Promise<void> {
  // Loaded for those that use it.
  const { killNodePods } = await import("./end-pods.ts");
  await killNodePods(resolve(root, nameOf(kubeconfig, number)), network);
}
const nameOf = (kubeconfig: string, number: number): string => containerNodeNames(dirname(kubeconfig), number)[number - 1] as string;

interface Started {
  readonly ready: Promise<unknown>;
  end(): Promise<void>;
}
/** Resolves when there may be pods. */
async function start(
  { kubeconfig, images = [], seccompDefault = false, podLogsDir, containerLogsDir, number = 1 }: OwnNodeArguments,
  { root, network }: OwnNodePlace,
  signal: AbortSignal,
): Promise<Started> {
  const dataDir = dirname(kubeconfig);
  // Others may be added while this one runs.
  const machineNodes = (): readonly string[] => containerNodeNames(dataDir, readClusterFile(dataDir)?.spec.containerNodes ?? 1);
  const importedAt = machineNodes().map((node) => join(root, node, "runtime/images"));
  const runtime = { kind: "own", archives: images, importedAt, nodeNetwork: network } as const;
  const choices = {
    name: nameOf(kubeconfig, number),
    address: undefined,
    guardsDisk: false,
    machineNodes,
    seccompDefault,
    logs: { podLogsDir, containerLogsDir },
  };
  const node = await runKubelet({ kubeconfig, runtime, root, ...choices, apiMsMax: CLUSTER_LIMITS.API_READY_MS_MAX, signal });
  // One of them does it.
  if (number === 1)
    await deleteFormerNodes({ kubeconfig, root, machineNodes: machineNodes() }).catch(({ message }: Error) =>
      createNodeLog({}).warn("cannot delete nodes that this machine had", { why: message }),
    );
  return { ready: node.untilClassesExist(), end: () => node.stop({ endsPods: true }) };
}
