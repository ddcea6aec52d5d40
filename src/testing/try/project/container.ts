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

// Implements `trimast try --for DEPLOYMENT`, which runs the controller under test as a local process with the
// environment variables and volumes of its pod.

const NODE: NodeView = {
  hostIps: ["127.0.0.1"],
  podIps: ["127.0.0.1"],
  allocatable: { cpu: `${availableParallelism()}`, memory: `${totalmem()}` },
};
/** These variables are not passed on, because they describe the image or would point to another cluster. */
const EXCLUDED_VARIABLES = ["PATH", "HOME", "KUBECONFIG", "ETCD_ENDPOINTS", "KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT"];

const SERVICE_ACCOUNT_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";

export interface ContainerOptions {
  /** This snapshot is kept up to date with the store. */
  readonly clusterState: Snapshot;
  /** The volumes are written below this directory, which belongs to the run. */
  readonly root: string;
  /** Maps each audience to its token. */
  readonly tokens: ReadonlyMap<string, string>;
  /**
   * The API server's CA and URL, for the pod's service account files. It is absent if volumes cannot be mounted at
   * their pod paths. Paths in variables and arguments are then rewritten to point below `root`.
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
  readonly #variables: ReadonlyMap<string, string>;
  /** Holds the mount paths whose content comes from the API. */
  readonly #apiBackedPaths = new Set<string>();
  /** Lists the mount paths that the controller sees at the same place as in its pod. */
  readonly #mountedPaths: readonly string[];
  /** This command prefix runs a command with those mounts in place. */
  readonly #commandPrefix: readonly string[];
  #files = new Map<string, Bytes>();

  /** Throws SearchAbortedError if the pod could not start. */
  constructor(workload: Workload, options: ContainerOptions) {
    this.#workload = workload;
    this.#options = options;
    const asText = (data: Data | undefined) => data && Object.fromEntries([...data].map(([key, bytes]) => [key, utf8Text(bytes)]));
    const sources = {
      configMap: (name: string) => asText(this.#readData("configmaps", name)),
      secret: (name: string) => asText(this.#readData("secrets", name)),
      file: (_volume: string, path: string) => ({ path, text: undefined }),
    };
    try {
      this.#variables = environmentOf(workload.pod, workload.container, { node: NODE, sources, services: new Map() });
      this.#writeFiles();
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      throw new SearchAbortedError(
        "input",
        `--for: its pod could not start: ${error.message}`,
        "create what is missing in --setup, or use --as",
      );
    }
    const paths = [...this.#mounts.map(({ mountPath }) => mountPath), ...(this.#hasAccountFiles ? [SERVICE_ACCOUNT_PATH] : [])];
    for (const path of ["/tmp", ...paths].map((entry) => this.#localPath(entry)))
      if (!this.#files.has(path)) mkdirSync(path, { recursive: true });
    // Other volumes are not mounted over an existing path: an emptyDir at /tmp, for example, could hide the user's script.
    const canMountAtPodPath = (path: string): boolean =>
      path === SERVICE_ACCOUNT_PATH || this.#apiBackedPaths.has(path) || !existsSync(path);
    this.#mountedPaths = options.pod === undefined ? [] : paths.filter(canMountAtPodPath);
    const mounts = this.#mountedPaths.map((path) => ({ source: this.#localPath(path), target: posix.resolve("/", path) }));
    this.#commandPrefix = mounts.length === 0 ? [] : prepareMounts(`${options.root}.mounts`, mounts);
  }

  /** TMPDIR is redirected too, because controller-runtime looks for its certificate there. */
  get env(): NodeJS.ProcessEnv {
    const paths = this.#mounts.map(({ mountPath }) => mountPath);
    const inherited = [...this.#variables].filter(([name]) => !EXCLUDED_VARIABLES.includes(name));
    const server = this.#files.has(this.#localPath(`${SERVICE_ACCOUNT_PATH}/token`)) ? this.#options.pod?.server : undefined;
    return {
      TMPDIR: this.#localPath("/tmp"),
      ...(server && { KUBERNETES_SERVICE_HOST: server.hostname, KUBERNETES_SERVICE_PORT: server.port }),
      ...Object.fromEntries(inherited.map(([name, value]) => [name, this.#redirect(value, paths)])),
    };
  }
  /**
   * The user's command replaces the container's `command`. With `takesArgs`, the container's `args` are appended. Paths
   * are only rewritten for volumes whose content comes from the API, because any other path may name a local script.
   */
  buildCommand([program = "", ...userArgs]: readonly string[], { takesArgs }: { readonly takesArgs: boolean }): readonly string[] {
    const podArgs = (takesArgs ? (this.#workload.container.args ?? []) : []).map((arg) => expand(arg, (name) => this.#variables.get(name)));
    return [...this.#commandPrefix, program, ...[...userArgs, ...podArgs].map((arg) => this.#redirect(arg, [...this.#apiBackedPaths]))];
  }
  /**
   * Updates the files, because a controller that creates its own certificate stores it in a Secret and waits for the
   * file. As with a kubelet, the files remain if their Secret or ConfigMap is deleted.
   */
  refresh(): void {
    try {
      this.#writeFiles();
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
    }
  }

  get #mounts(): readonly VolumeMount[] {
    return this.#workload.container.volumeMounts ?? [];
  }
  /** Admission mounts the service account's files unless the pod opts out or mounts something else at their path. */
  get #hasAccountFiles(): boolean {
    const { pod, mountsToken } = this.#workload;
    const isPathOccupied = this.#mounts.some(({ mountPath }) => posix.resolve("/", mountPath) === SERVICE_ACCOUNT_PATH);
    return this.#options.pod !== undefined && (pod.spec.automountServiceAccountToken ?? mountsToken ?? true) && !isPathOccupied;
  }
  #accountFiles(): readonly (readonly [string, Bytes])[] {
    const asText = {
      namespace: this.#workload.pod.metadata.namespace,
      "ca.crt": this.#options.pod?.ca,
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
    const needsRedirect = mountPaths.some(isBelow) && !this.#mountedPaths.some(isBelow);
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
      node: NODE,
    };
    const files = volume && filesOf(pod, volume, sources);
    if (files !== undefined) this.#apiBackedPaths.add(mountPath);
    return (files ?? [])
      .filter(({ path }) => subPath === "" || `${path}/`.startsWith(`${subPath}/`))
      .map(({ path, bytes }) => [this.#localPath(posix.join(mountPath, path.slice(subPath.length))), bytes]);
  }
  #writeFiles(): void {
    const files = new Map([...this.#mounts.flatMap((mount) => this.#listVolumeFiles(mount)), ...this.#accountFiles()]);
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
