import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { dirname, join, posix } from "node:path";
import type { Snapshot } from "../../../faults/search/index.js";
import type { ConfigMap, VolumeMount } from "../../../kube/api/index.js";
import { type Bytes, utf8, utf8Text } from "../../../lib/base/index.js";
import { ConfigError, type Data, environmentOf, filesOf, type NodeView } from "../../../node/kubelet/config/index.js";
import { NoVerdict } from "../types.js";
import type { Workload } from "./installed.js";

const NODE: NodeView = {
  hostIps: ["127.0.0.1"],
  podIps: ["127.0.0.1"],
  allocatable: { cpu: `${availableParallelism()}`, memory: `${totalmem()}` },
};
/** They describe the image, or would lead to another cluster. */
const NOT_TAKEN = ["PATH", "HOME", "KUBECONFIG", "ETCD_ENDPOINTS", "KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT"];

/** The variables and volumes that a kubelet would give the container, for one copy of the program. The volumes are below a folder. */
export class LocalContainer {
  readonly #workload: Workload;
  readonly #present: Snapshot;
  readonly #root: string;
  readonly #variables: ReadonlyMap<string, string>;
  /** The mount paths that the API fills. */
  readonly #filled = new Set<string>();
  #files = new Map<string, Bytes>();

  /** `present` follows the store. Throws NoVerdict. */
  constructor(workload: Workload, present: Snapshot, root: string) {
    this.#workload = workload;
    this.#present = present;
    this.#root = root;
    const texts = (data: Data | undefined) => data && Object.fromEntries([...data].map(([key, bytes]) => [key, utf8Text(bytes)]));
    const sources = {
      configMap: (name: string) => texts(this.#dataOf("configmaps", name)),
      secret: (name: string) => texts(this.#dataOf("secrets", name)),
      file: (_volume: string, path: string) => ({ path, text: undefined }),
    };
    try {
      this.#variables = environmentOf(workload.pod, workload.container, { node: NODE, sources, services: new Map() });
      this.#writeFiles();
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      throw new NoVerdict("input", `--for: its pod could not start: ${error.message}`, "create what is missing in --setup, or use --as");
    }
    for (const path of ["/tmp", ...this.#mounts.map(({ mountPath }) => mountPath)].map((one) => this.#localPath(one)))
      if (!this.#files.has(path)) mkdirSync(path, { recursive: true });
  }

  /** controller-runtime looks for its certificate below TMPDIR. */
  get env(): NodeJS.ProcessEnv {
    const paths = this.#mounts.map(({ mountPath }) => mountPath);
    const taken = [...this.#variables].filter(([name]) => !NOT_TAKEN.includes(name));
    return { TMPDIR: this.#localPath("/tmp"), ...Object.fromEntries(taken.map(([name, value]) => [name, this.#redirect(value, paths)])) };
  }
  /** Other volumes do not count here: an emptyDir at /tmp must not hide a script on this machine. */
  redirectCommand([program = "", ...args]: readonly string[]): readonly string[] {
    return [program, ...args.map((arg) => this.#redirect(arg, [...this.#filled]))];
  }
  /** A program that makes its own certificate stores it in a Secret, and waits for the file. As with a kubelet, files outlast their source. */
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
  #localPath(path: string): string {
    return join(this.#root, posix.resolve("/", path));
  }
  /** PATH or --flag=PATH. */
  #redirect(text: string, mountPaths: readonly string[]): string {
    const at = text.startsWith("-") ? text.indexOf("=") + 1 : 0;
    const isMounted = mountPaths.some((path) => `${text.slice(at)}/`.startsWith(posix.join(path, "/")));
    return isMounted ? `${text.slice(0, at)}${this.#root}${text.slice(at)}` : text;
  }
  #dataOf(resource: "secrets" | "configmaps", name: string): Data | undefined {
    const item = this.#present.get(`${resource}/${this.#workload.pod.metadata.namespace}/${name}`);
    if (item === undefined) return undefined;
    const { data = {}, binaryData = {} } = JSON.parse(item.text) as ConfigMap;
    const isEncoded = (key: string): boolean => resource === "secrets" || Object.hasOwn(binaryData, key);
    return new Map(
      Object.entries({ ...data, ...binaryData }).map(([key, value]) => [key, isEncoded(key) ? Buffer.from(value, "base64") : utf8(value)]),
    );
  }
  #filesAt({ name, mountPath, subPath = "" }: VolumeMount): readonly (readonly [string, Bytes])[] {
    const { pod } = this.#workload;
    const volume = pod.spec.volumes?.find((one) => one.name === name);
    const sources = {
      configMap: (source: string) => this.#dataOf("configmaps", source),
      secret: (source: string) => this.#dataOf("secrets", source),
      // The program's credentials are in its kubeconfig.
      token: () => utf8(""),
      node: NODE,
    };
    const files = volume && filesOf(pod, volume, sources);
    if (files !== undefined) this.#filled.add(mountPath);
    return (files ?? [])
      .filter(({ path }) => subPath === "" || `${path}/`.startsWith(`${subPath}/`))
      .map(({ path, bytes }) => [this.#localPath(posix.join(mountPath, path.slice(subPath.length))), bytes]);
  }
  #writeFiles(): void {
    const files = new Map(this.#mounts.flatMap((mount) => this.#filesAt(mount)));
    for (const path of this.#files.keys()) if (!files.has(path)) rmSync(path, { force: true });
    for (const [path, bytes] of files) {
      const existing = this.#files.get(path);
      if (existing !== undefined && Buffer.compare(existing, bytes) === 0) continue;
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(`${this.#root}.new`, bytes);
      renameSync(`${this.#root}.new`, path);
    }
    this.#files = files;
  }
}
