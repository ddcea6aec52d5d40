import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { dirname, join, posix } from "node:path";
import { choosesCluster } from "../../../cluster/settings/index.ts";
import type { Snapshot } from "../../../faults/search/index.ts";
import type { ClusterTrustBundle, ConfigMap, VolumeMount } from "../../../kube/api/index.ts";
import { type Bytes, parseJson, utf8, utf8Text } from "../../../lib/base/index.ts";
import { ConfigError, type Data, environmentOf, expand, filesOf, type NodeView } from "../../../node/kubelet/config/index.ts";
import { SearchAbortedError } from "../types.ts";
import type { Workload } from "./installed.ts";
import { prepareMounts } from "./mounts.ts";
import { API_AUDIENCE } from "./tokens.ts";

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
/** These variables are not passed on, because they describe the image. */
const IMAGE_VARIABLES = ["PATH", "HOME"];

const SERVICE_ACCOUNT_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";

/** The CA and URL with which a pod reaches the API server. */
export interface InClusterConfig {
  readonly ca: string;
  readonly server: URL;
}

type LocalFile = readonly [path: string, content: Bytes];

export interface ContainerOptions {
  /** The cluster's current objects, by RESOURCE/NAMESPACE/NAME. The caller keeps this map up to date. */
  readonly clusterState: Snapshot;
  /** The directory below which the volumes are written. A volume with the mount path /etc/config is written to ROOT/etc/config. */
  readonly root: string;
  /** The pod's service account tokens, by audience. */
  readonly tokens: ReadonlyMap<string, string>;
  /** This is absent if this machine cannot create mounts at pod paths. The controller then gets no service account files either. */
  readonly inClusterConfig?: InClusterConfig | undefined;
}

/**
 * Gives one replica of the controller the variables and volumes that a kubelet would give its container. The volumes
 * live in a local directory.
 */
export class LocalContainer {
  readonly #workload: Workload;
  readonly #options: ContainerOptions;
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
    try {
      this.#variables = this.#resolveVariables();
      this.#writeFiles();
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      throw new SearchAbortedError(
        "invalid input",
        `--for: the pod of the Deployment could not start: ${error.message}`,
        "create the missing objects in the --setup file, or use --as ACCOUNT instead of --for",
      );
    }

    const podPaths = this.#volumeMounts.map(({ mountPath }) => mountPath);
    if (this.#hasServiceAccountFiles) podPaths.push(SERVICE_ACCOUNT_PATH);
    this.#createDirectories(["/tmp", ...podPaths]);

    this.#bindMountedPaths = podPaths.filter((path) => this.#canBindMount(path));
    const mounts = this.#bindMountedPaths.map((path) => ({ source: this.#localPath(path), target: posix.resolve("/", path) }));
    this.#commandPrefix = mounts.length === 0 ? [] : prepareMounts(`${options.root}.mounts`, mounts);
  }

  /**
   * The controller's environment variables. TMPDIR is set to the local copy of the pod's /tmp, because controller-runtime reads its
   * webhook certificate from $TMPDIR/k8s-webhook-server by default, and pods usually mount a Secret there.
   */
  get env(): NodeJS.ProcessEnv {
    const paths = this.#volumeMounts.map(({ mountPath }) => mountPath);
    const inherited = [...this.#variables].filter(([name, value]) => !IMAGE_VARIABLES.includes(name) && !choosesCluster(name, value));
    const hasToken = this.#files.has(this.#localPath(`${SERVICE_ACCOUNT_PATH}/token`));
    const server = hasToken ? this.#options.inClusterConfig?.server : undefined;
    return {
      TMPDIR: this.#localPath("/tmp"),
      ...(server && { KUBERNETES_SERVICE_HOST: server.hostname, KUBERNETES_SERVICE_PORT: server.port }),
      ...Object.fromEntries(inherited.map(([name, value]) => [name, this.#redirect(value, paths)])),
    };
  }

  /** Returns the command line that starts the controller. The user's command replaces the container's `command`. */
  buildCommand([program = "", ...userArgs]: readonly string[], options: { readonly withContainerArgs: boolean }): readonly string[] {
    const containerArgs = options.withContainerArgs ? (this.#workload.container.args ?? []) : [];
    const expandedArgs = containerArgs.map((arg) => expand(arg, (name) => this.#variables.get(name)));
    // Only paths in API-backed volumes are rewritten, because any other path may name a local script.
    const args = [...userArgs, ...expandedArgs].map((arg) => this.#redirect(arg, [...this.#apiBackedPaths]));
    return [...this.#commandPrefix, program, ...args];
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

  #resolveVariables(): ReadonlyMap<string, string> {
    const asText = (data: Data | undefined) => data && Object.fromEntries([...data].map(([key, bytes]) => [key, utf8Text(bytes)]));
    const sources = {
      configMap: (name: string) => asText(this.#readData("configmaps", name)),
      secret: (name: string) => asText(this.#readData("secrets", name)),
      // A variable can be read from a file that an init container writes (`fileKeyRef`). Here such a file is always reported as missing.
      file: (_volume: string, path: string) => ({ path, text: undefined }),
    };
    return environmentOf(this.#workload.pod, this.#workload.container, { node: LOCAL_NODE, sources, services: new Map() });
  }

  #createDirectories(podPaths: readonly string[]): void {
    for (const path of podPaths.map((podPath) => this.#localPath(podPath))) {
      // A mount with a `subPath` may be a single file.
      if (!this.#files.has(path)) mkdirSync(path, { recursive: true });
    }
  }

  get #supportsMounts(): boolean {
    // The caller passes this option only if mounts are possible, because in-cluster clients read their credentials from a fixed path.
    return this.#options.inClusterConfig !== undefined;
  }

  #canBindMount(podPath: string): boolean {
    if (!this.#supportsMounts) return false;
    if (podPath === SERVICE_ACCOUNT_PATH || this.#apiBackedPaths.has(podPath)) return true;
    // Other volumes must not cover an existing path. An emptyDir at /tmp, for example, could hide the user's script.
    return !existsSync(podPath);
  }

  get #volumeMounts(): readonly VolumeMount[] {
    return this.#workload.container.volumeMounts ?? [];
  }

  /**
   * As with the ServiceAccount admission plugin, the pod gets the service account's files unless it opts out or mounts something else
   * at their path.
   */
  get #hasServiceAccountFiles(): boolean {
    const { pod, accountAutomountsToken } = this.#workload;
    const automountsToken = pod.spec.automountServiceAccountToken ?? accountAutomountsToken ?? true;
    const isPathOccupied = this.#volumeMounts.some(({ mountPath }) => posix.resolve("/", mountPath) === SERVICE_ACCOUNT_PATH);
    return this.#supportsMounts && automountsToken && !isPathOccupied;
  }

  #listServiceAccountFiles(): readonly LocalFile[] {
    if (!this.#hasServiceAccountFiles) return [];
    const textByName = {
      namespace: this.#workload.pod.metadata.namespace,
      "ca.crt": this.#options.inClusterConfig?.ca,
      token: this.#options.tokens.get(API_AUDIENCE),
    };
    return Object.entries(textByName).flatMap(([name, text]) =>
      typeof text === "string" ? [[this.#localPath(`${SERVICE_ACCOUNT_PATH}/${name}`), utf8(text)] as const] : [],
    );
  }

  #localPath(path: string): string {
    return join(this.#options.root, posix.resolve("/", path));
  }

  /** Rewrites a path in a volume to its local directory. `text` has the form PATH or --flag=PATH. */
  #redirect(text: string, mountPaths: readonly string[]): string {
    const pathStart = text.startsWith("-") ? text.indexOf("=") + 1 : 0;
    const flag = text.slice(0, pathStart);
    const path = text.slice(pathStart);
    const containsPath = (mountPath: string): boolean => `${path}/`.startsWith(posix.join(mountPath, "/"));
    const needsRedirect = mountPaths.some(containsPath) && !this.#bindMountedPaths.some(containsPath);
    return needsRedirect ? `${flag}${this.#options.root}${path}` : text;
  }

  #readData(resource: "secrets" | "configmaps", name: string): Data | undefined {
    const item = this.#options.clusterState.get(`${resource}/${this.#workload.pod.metadata.namespace}/${name}`);
    if (item === undefined) return undefined;
    const { data = {}, binaryData = {} } = parseJson(item.text) as ConfigMap;
    const isEncoded = (key: string): boolean => resource === "secrets" || Object.hasOwn(binaryData, key);
    return new Map(
      Object.entries({ ...data, ...binaryData }).map(([key, value]) => [key, isEncoded(key) ? Buffer.from(value, "base64") : utf8(value)]),
    );
  }

  /** Returns undefined for a volume whose content does not come from API objects, such as an emptyDir. */
  #listVolumeFiles({ name, mountPath, subPath = "" }: VolumeMount): readonly LocalFile[] | undefined {
    const { pod } = this.#workload;
    const volume = pod.spec.volumes?.find((entry) => entry.name === name);
    const sources = {
      configMap: (source: string) => this.#readData("configmaps", source),
      secret: (source: string) => this.#readData("secrets", source),
      token: (audience: string | undefined) => utf8(this.#options.tokens.get(audience ?? API_AUDIENCE) ?? ""),
      trustBundles: () =>
        [...this.#options.clusterState.values()]
          .filter(({ resource }) => resource.split(".")[0] === "clustertrustbundles")
          .map(({ text }) => parseJson(text) as ClusterTrustBundle),
      credentialBundle: (): never => {
        throw new ConfigError("a podCertificate source needs a real node");
      },
      node: LOCAL_NODE,
    };
    const files = volume && filesOf(pod, volume, sources);
    if (files === undefined) return undefined;
    return files
      .filter(({ path }) => subPath === "" || `${path}/`.startsWith(`${subPath}/`))
      .map(({ path, bytes }) => [this.#localPath(posix.join(mountPath, path.slice(subPath.length))), bytes]);
  }

  #writeFiles(): void {
    const volumeFiles: LocalFile[] = [];
    for (const mount of this.#volumeMounts) {
      const mountFiles = this.#listVolumeFiles(mount);
      if (mountFiles === undefined) continue;
      this.#apiBackedPaths.add(mount.mountPath);
      for (const file of mountFiles) volumeFiles.push(file);
    }
    const files = new Map([...volumeFiles, ...this.#listServiceAccountFiles()]);

    for (const path of this.#files.keys()) if (!files.has(path)) rmSync(path, { force: true });
    for (const [path, bytes] of files) {
      const existing = this.#files.get(path);
      if (existing !== undefined && Buffer.compare(existing, bytes) === 0) continue;
      mkdirSync(dirname(path), { recursive: true });
      // Replace the file atomically, through a temporary file outside the volumes.
      writeFileSync(`${this.#options.root}.new`, bytes);
      renameSync(`${this.#options.root}.new`, path);
    }
    this.#files = files;
  }
}
