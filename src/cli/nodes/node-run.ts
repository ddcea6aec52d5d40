import { ADDONS, type Addon } from "../../kube/meta/index.ts";
import { ForeignFolder } from "../../lib/host/folders/index.ts";
import { createNodeClock, createNodeLog } from "../../lib/host/node/index.ts";
import type { RunningKubelet, RuntimeChoice } from "../../node/process/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { assertContainersSupported } from "../platform.ts";
import { readSecretFlag } from "../secrets.ts";
import { ok } from "../style.ts";
import { userFileExists } from "../terminal/index.ts";

export interface NodeRunFlags {
  readonly kubeconfig?: string;
  readonly server?: string;
  readonly token?: string;
  readonly tokenFile?: string;
  readonly runtime: string;
  readonly images?: readonly string[];
  readonly name?: string;
  readonly address?: string;
  readonly rootDir: string;
  readonly podManifestPath?: string;
  readonly cloudProvider?: string;
  readonly cniConfDir: string;
  readonly seccompDefault?: boolean;
  readonly podLogsDir?: string;
  readonly containerLogsDir?: string;
  readonly enableSystemLogQuery?: boolean;
  readonly imageCredentialProviderConfig?: string;
  readonly imageCredentialProviderBinDir?: string;
  readonly disable?: string;
  /** False: `--no-services`. */
  readonly services: boolean;
}
const SOCKET = "unix://";
const OWN = "containers";
/** Containers go on when the node's process ends, so it need not wait for long. */
const STOP_MS_MAX = 5_000;
/** After a power loss the masters may start long after this machine. When this time is over the node exits, and its service manager restarts it. */
const API_MS_MAX = 10 * 60_000;

/** Makes this machine a node that runs containers, until it is told to stop. */
export async function runNode(flags: NodeRunFlags, out: Out): Promise<ExitCode> {
  const stopping = new AbortController();
  const stopped = new Promise<void>((resolve) => stopping.signal.addEventListener("abort", () => resolve()));
  const stop = (): void => {
    setTimeout(() => process.exit(EXIT.done), STOP_MS_MAX).unref();
    stopping.abort();
  };
  for (const event of ENDS) process.once(event, stop);
  // A parent that gave this process a channel may have ended before this code was loaded.
  if (process.send !== undefined && !process.connected) stop();
  try {
    const node = await startNode(flags, stopping.signal);
    out.print(ok(out.style, `${node.name} joined   ctrl-c ends the node, its containers go on`));
    await stopped;
    await node.stop();
  } catch (error) {
    if (!stopping.signal.aborted) throw error;
  } finally {
    // The listener for "disconnect" would keep the process alive.
    for (const event of ENDS) process.off(event, stop);
  }
  return EXIT.done;
}
const ENDS = ["SIGINT", "SIGTERM", "disconnect"] as const;

async function startNode(flags: NodeRunFlags, signal: AbortSignal): Promise<RunningKubelet> {
  const { name, address, rootDir } = flags;
  const runtime = runtimeOf(flags);
  const [isOfCloud, disabled] = [isExternal(flags), disabledOf(flags)];
  const kubeconfig = await kubeconfigOf(flags, signal);
  const { runKubelet } = await import("../../node/process/index.ts");
  const args = {
    kubeconfig,
    runtime,
    root: rootDir,
    name,
    address,
    manifests: flags.podManifestPath,
    isOfCloud,
    disabled,
    apiMsMax: API_MS_MAX,
    signal,
    carriesServices: flags.services,
    seccompDefault: flags.seccompDefault === true,
    credentialProviders: providersOf(flags),
    hasLogQuery: flags.enableSystemLogQuery === true,
    logs: { podLogsDir: flags.podLogsDir, containerLogsDir: flags.containerLogsDir },
  };
  return runKubelet(args).catch((error: Error) => {
    if (error instanceof ForeignFolder)
      throw new CliError("TE0110", error.message, { fix: "name a folder that does not exist yet: --root-dir DIR" });
    const fix =
      error.name === "ImageFormatError" ? "docker save IMAGE -o FILE" : `kubectl --kubeconfig ${shellQuote(kubeconfig)} get nodes`;
    throw new CliError("TE0104", `node: ${error.message}`, { fix });
  });
}

async function kubeconfigOf({ kubeconfig, server, rootDir, ...secret }: NodeRunFlags, signal: AbortSignal): Promise<string> {
  const token = readSecretFlag("--token", secret.token, secret.tokenFile)?.trim();
  if (kubeconfig !== undefined && server === undefined && token === undefined) return kubeconfig;
  if (kubeconfig !== undefined || server === undefined || token === undefined)
    throw new CliError("TE0002", "trimast node: --kubeconfig names the cluster to join, or --server and --token do", {
      fix: "trimast node token --command, where the masters are",
    });
  if (!URL.canParse(server) || !server.startsWith("https://"))
    throw new CliError("TE0002", `--server ${server}: it is a URL such as https://192.0.2.10:6443`, {
      fix: "trimast node token --command, where the masters are",
    });
  const { ensureBootstrapKubeconfig, retryUntilReachable } = await import("../../node/process/index.ts");
  const wait = { clock: createNodeClock(), log: createNodeLog({}), server, timeoutMs: API_MS_MAX, signal };
  return retryUntilReachable(wait, () => ensureBootstrapKubeconfig({ server, token, root: rootDir })).catch((error: Error) => {
    throw new CliError("TE0104", `node: ${error.message}`, { fix: "trimast node token --command, where the masters are" });
  });
}
function providersOf({ imageCredentialProviderConfig: config, imageCredentialProviderBinDir: programs }: NodeRunFlags) {
  if (config === undefined && programs === undefined) return undefined;
  if (config !== undefined && programs !== undefined) return { config, programs };
  throw new CliError("TE0002", "--image-credential-provider-config and --image-credential-provider-bin-dir need each other", {
    fix: "name the CredentialProviderConfig and the folder of its programs",
  });
}
function disabledOf({ disable }: NodeRunFlags): readonly Addon[] {
  return (disable?.split(",") ?? []).map((name) => {
    const addon = ADDONS.find((one) => one === name.trim());
    if (addon !== undefined) return addon;
    throw new CliError("TE0002", `--disable ${disable}: the add-ons are ${ADDONS.join(", ")}`, {
      fix: "trimast node --disable load-balancer,ingress",
    });
  });
}
function isExternal({ cloudProvider }: NodeRunFlags): boolean {
  if (cloudProvider === undefined || cloudProvider === "external") return cloudProvider !== undefined;
  throw new CliError("TE0002", `--cloud-provider ${cloudProvider}: it is external, or left out`, {
    fix: "install the cloud's cloud-controller-manager, and start the node with --cloud-provider external",
  });
}
function runtimeOf({ runtime, images = [], cniConfDir }: NodeRunFlags): RuntimeChoice {
  const missing = images.find((file) => !userFileExists(file));
  if (missing !== undefined)
    throw new CliError("TE0002", `--images ${missing}: there is no such file`, { fix: "docker save IMAGE -o FILE" });
  assertContainersSupported();
  if (runtime === OWN) return { kind: "own", archives: images };
  if (!runtime.startsWith(`${SOCKET}/`))
    throw new CliError("TE0002", `--runtime ${runtime}: the address of a socket, unix:///PATH, or "${OWN}"`, {
      fix: "trimast node --runtime unix:///run/containerd/containerd.sock",
    });
  if (images.length > 0)
    throw new CliError("TE0002", `--images is for --runtime ${OWN}: another runtime has its own way`, {
      fix: "ctr -n k8s.io images import FILE",
    });
  return { kind: "socket", path: runtime.slice(SOCKET.length), networks: cniConfDir };
}
