import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { dirname, join, posix } from "node:path";
import type { Snapshot } from "../../../faults/search/index.js";
import type { ConfigMap, VolumeMount } from "../../../kube/api/index.js";
import { type Bytes, utf8, utf8Text } from "../../../lib/base/index.js";
import { ConfigError, type Data, environmentOf, expand, filesOf, type NodeView } from "../../../node/kubelet/config/index.js";
import { SearchAbortedError } from "../types.js";
import type { Workload } from "./installed.js";
import { prepareMounts } from "./mounts.js";
import { API_AUDIENCE } from "./tokens.js";

// `trimast try` tests a user's controller by running it against a temporary cluster with injected faults. With `--for DEPLOYMENT`, the
// controller runs as a local process, but gets the environment variables and volumes of that Deployment's pod. This file provides them.
//
// The volumes' files are written below a local directory. Where possible they are bind-mounted at their pod paths, in a private mount
// namespace. Otherwise the paths in the controller's variables and arguments are rewritten to point to that directory.

/** The values that the downward API reports for the node and for the pod's IP. */
const LOCAL_NODE: NodeView = {
  hostIps: ["127.0.0.1"],
  podIps: ["127.0.0.1"],
  allocatable: { cpu: `${availableParallelism()}`, memory: `${totalmem()}` },
};
/** These variables are not passed on, because they describe the image or would point to another cluster. */
const EXCLUDED_VARIABLES = ["PATH", "HOME", "KUBECONFIG", "ETCD_ENDPOINTS", "KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT"];

const SERVICE_ACCOUNT_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";

export interface ContainerOptions {
  /** The cluster's current objects, by RESOURCE/NAMESPACE/NAME. The caller keeps this map up to date. */
  readonly clusterState: Snapshot;
  /** The directory below which the volumes are written. A volume with the mount path /etc/config is written to ROOT/etc/config. */
  readonly root: string;
  /** The pod's service account tokens, by audience. */
  readonly tokens: ReadonlyMap<string, string>;
  /**
   * The pod's in-cluster configuration, which consists of the API server's CA and URL. The caller passes it only if this machine
   * supports mounts at pod paths. If it is absent, nothing is mounted and there are no service account files.
   */
  readonly pod?: { readonly ca: string; readonly server: URL } | undefined;
}

/**
 * Gives one replica of the controller the variables and volumes that a kubelet would give its container. The volumes
 * live in a local directory.
 */
export class LocalContainer {
  readonly #workload: Workload;
  readonly #options: ContainerOptions;
  readonly #inClusterConfig: ContainerOptions["pod"];
  readonly #variables: ReadonlyMap<string, string>;
  /** The mount paths of the volumes whose files come from API objects, such as Secret, ConfigMap and projected volumes. */
  readonly #apiBackedPaths = new Set<string>();
  /** The mount paths that are bind-mounted, so that the controller sees them at the same place as in its pod. */
  readonly #bindMountedPaths: readonly string[];
  /** The wrapper command that runs the controller in a mount namespace with those bind mounts. */
  readonly #commandPrefix: readonly string[];
  /** The files that were last written, by local path. */
  #files = new Map<string, Bytes>();

  /** If the pod could not start, for example because a Secret is missing, this throws SearchAbortedError, which stops `trimast try`. */
  constructor(workload: Workload, options: ContainerOptions) {
    this.#workload = workload;
    this.#options = options;
    this.#inClusterConfig = options.pod;
    const asText = (data: Data | undefined) => data && Object.fromEntries([...data].map(([key, bytes]) => [key, utf8Text(bytes)]));
    const sources = {
      configMap: (name: string) => asText(this.#readData("configmaps", name)),
      secret: (name: string) => asText(this.#readData("secrets", name)),
      // A variable can be read from a file that an init container writes (`fileKeyRef`). Here such a file is always reported as missing.
      file: (_volume: string, path: string) => ({ path, text: undefined }),
    };
    try {
      this.#variables = environmentOf(workload.pod, workload.container, { node: LOCAL_NODE, sources, services: new Map() });
      this.#writeFiles();
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      // The reason "input" means that the user has to correct the flags or files.
      throw new SearchAbortedError(
        "input",
        `--for: the pod of the Deployment could not start: ${error.message}`,
        "create the missing objects in the --setup file, or use --as ACCOUNT instead of --for",
      );
    }
    const paths = [...this.#volumeMounts.map(({ mountPath }) => mountPath), ...(this.#hasAccountFiles ? [SERVICE_ACCOUNT_PATH] : [])];
    for (const path of ["/tmp", ...paths].map((entry) => this.#localPath(entry)))
      if (!this.#files.has(path)) mkdirSync(path, { recursive: true });
    // Only service account files and API-backed volumes may be mounted over an existing path. An emptyDir at /tmp, for example, could
    // hide the user's script.
    const canMountAtPodPath = (path: string): boolean =>
      path === SERVICE_ACCOUNT_PATH || this.#apiBackedPaths.has(path) || !existsSync(path);
    const supportsMounts = this.#inClusterConfig !== undefined;
    this.#bindMountedPaths = supportsMounts ? paths.filter(canMountAtPodPath) : [];
    const mounts = this.#bindMountedPaths.map((path) => ({ source: this.#localPath(path), target: posix.resolve("/", path) }));
    this.#commandPrefix = mounts.length === 0 ? [] : prepareMounts(`${options.root}.mounts`, mounts);
  }

  /**
   * The controller's environment variables. TMPDIR is set to the local copy of the pod's /tmp, because controller-runtime reads its
   * webhook certificate from $TMPDIR/k8s-webhook-server by default, and pods usually mount a Secret there.
   */
  get env(): NodeJS.ProcessEnv {
    const paths = this.#volumeMounts.map(({ mountPath }) => mountPath);
    const inherited = [...this.#variables].filter(([name]) => !EXCLUDED_VARIABLES.includes(name));
    const server = this.#files.has(this.#localPath(`${SERVICE_ACCOUNT_PATH}/token`)) ? this.#inClusterConfig?.server : undefined;
    return {
      TMPDIR: this.#localPath("/tmp"),
      ...(server && { KUBERNETES_SERVICE_HOST: server.hostname, KUBERNETES_SERVICE_PORT: server.port }),
      ...Object.fromEntries(inherited.map(([name, value]) => [name, this.#redirect(value, paths)])),
    };
  }
  /**
   * Returns the command line that starts the controller. The user's command replaces the container's `command`. If `takesArgs` is true,
   * the container's `args` are appended. Paths in arguments are rewritten only for API-backed volumes, because any other path may name
   * a local script.
   */
  buildCommand([program = "", ...userArgs]: readonly string[], { takesArgs }: { readonly takesArgs: boolean }): readonly string[] {
    const podArgs = (takesArgs ? (this.#workload.container.args ?? []) : []).map((arg) => expand(arg, (name) => this.#variables.get(name)));
    return [...this.#commandPrefix, program, ...[...userArgs, ...podArgs].map((arg) => this.#redirect(arg, [...this.#apiBackedPaths]))];
  }
  /**
   * Updates the volumes' files from the cluster's current state, as a kubelet does. Some controllers depend on this: they store a new
   * certificate in a Secret, and wait for it to appear in their volume. The files remain if their Secret or ConfigMap is deleted.
   */
  refresh(): void {
    try {
      this.#writeFiles();
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
    }
  }

  get #volumeMounts(): readonly VolumeMount[] {
    return this.#workload.container.volumeMounts ?? [];
  }
  /**
   * As with the ServiceAccount admission plugin, the pod gets the service account's files unless it opts out or mounts something else
   * at their path. `mountsToken` is the account's own automountServiceAccountToken.
   */
  get #hasAccountFiles(): boolean {
    const { pod, mountsToken } = this.#workload;
    const isPathOccupied = this.#volumeMounts.some(({ mountPath }) => posix.resolve("/", mountPath) === SERVICE_ACCOUNT_PATH);
    return this.#inClusterConfig !== undefined && (pod.spec.automountServiceAccountToken ?? mountsToken ?? true) && !isPathOccupied;
  }
  #accountFiles(): readonly (readonly [string, Bytes])[] {
    const asText = {
      namespace: this.#workload.pod.metadata.namespace,
      "ca.crt": this.#inClusterConfig?.ca,
      token: this.#options.tokens.get(API_AUDIENCE),
    };
    return Object.entries(this.#hasAccountFiles ? asText : {}).flatMap(([name, text]) =>
      typeof text === "string" ? [[this.#localPath(`${SERVICE_ACCOUNT_PATH}/${name}`), utf8(text)] as const] : [],
    );
  }
  #localPath(path: string): string {
    return join(this.#options.root, posix.resolve("/", path));
  }
  /** Rewrites a path in a volume to its local directory. `text` has the form PATH or --flag=PATH. */
  #redirect(text: string, mountPaths: readonly string[]): string {
    const pathStart = text.startsWith("-") ? text.indexOf("=") + 1 : 0;
    const isBelow = (path: string): boolean => `${text.slice(pathStart)}/`.startsWith(posix.join(path, "/"));
    const needsRedirect = mountPaths.some(isBelow) && !this.#bindMountedPaths.some(isBelow);
    return needsRedirect ? `${text.slice(0, pathStart)}${this.#options.root}${text.slice(pathStart)}` : text;
  }
  #readData(resource: "secrets" | "configmaps", name: string): Data | undefined {
    const item = this.#options.clusterState.get(`${resource}/${this.#workload.pod.metadata.namespace}/${name}`);
    if (item === undefined) return undefined;
    const { data = {}, binaryData = {} } = JSON.parse(item.text) as ConfigMap;
    const isEncoded = (key: string): boolean => resource === "secrets" || Object.hasOwn(binaryData, key);
    return new Map(
      Object.entries({ ...data, ...binaryData }).map(([key, value]) => [key, isEncoded(key) ? Buffer.from(value, "base64") : utf8(value)]),
    );
  }
  #listVolumeFiles({ name, mountPath, subPath = "" }: VolumeMount): readonly (readonly [string, Bytes])[] {
    const { pod } = this.#workload;
    const volume = pod.spec.volumes?.find((entry) => entry.name === name);
    const sources = {
      configMap: (source: string) => this.#readData("configmaps", source),
      secret: (source: string) => this.#readData("secrets", source),
      token: (audience: string | undefined) => utf8(this.#options.tokens.get(audience ?? API_AUDIENCE) ?? ""),
      node: LOCAL_NODE,
    };
    const files = volume && filesOf(pod, volume, sources);
    if (files !== undefined) this.#apiBackedPaths.add(mountPath);
    return (files ?? [])
      .filter(({ path }) => subPath === "" || `${path}/`.startsWith(`${subPath}/`))
      .map(({ path, bytes }) => [this.#localPath(posix.join(mountPath, path.slice(subPath.length))), bytes]);
  }
  #writeFiles(): void {
    const files = new Map([...this.#volumeMounts.flatMap((mount) => this.#listVolumeFiles(mount)), ...this.#accountFiles()]);
    for (const path of this.#files.keys()) if (!files.has(path)) rmSync(path, { force: true });
    for (const [path, bytes] of files) {
      const existing = this.#files.get(path);
      if (existing !== undefined && Buffer.compare(existing, bytes) === 0) continue;
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(`${this.#options.root}.new`, bytes);
      renameSync(`${this.#options.root}.new`, path);
    }
    this.#files = files;
  }
}
