import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Pod, RESOURCES } from "../../src/kube/api/index.ts";
import { isAlreadyExists, isNotFound, type RestClient } from "../../src/kube/client/index.ts";
import { seededRandom } from "../../src/lib/base/index.ts";
import type { Clock } from "../../src/lib/host/index.ts";
import { SILENT } from "../../src/lib/host/index.ts";
import type { CriApi } from "../../src/node/cri/api/index.ts";
import { type Kubelet, type KubeletOptions, startKubelet } from "../../src/node/kubelet/index.ts";
import { removePodFolder } from "../../src/node/kubelet/volumes/index.ts";
import { openSecureApi, type SecureApi } from "./secure-api.ts";
import { until } from "./until.ts";

const ANYONE = { name: "anyone", uid: "", groups: [], extra: {} };

/** An API in this process, and one node of it on a given runtime. There is no scheduler: pods name their node. */
export class NodeApi {
  readonly root = mkdtempSync(join(tmpdir(), "kubelet-"));
  /** Files of static pods. */
  readonly manifests = join(this.root, "manifests");
  readonly client: RestClient;
  readonly #api: SecureApi;
  readonly #clock: Clock;
  readonly #cri: CriApi;
  /** Where the next start serves. */
  port = 0;
  kubelet!: Kubelet;
  readonly #more: Partial<KubeletOptions>;
  private constructor(api: SecureApi, clock: Clock, cri: CriApi, more: Partial<KubeletOptions>) {
    this.#more = more;
    this.#api = api;
    this.#clock = clock;
    this.#cri = cri;
    this.client = api.as("admin", ["system:masters"]);
  }

  /** `more`: for the kubelet. */
  static async open(cri: CriApi, clock: Clock, more: Partial<KubeletOptions> = {}): Promise<NodeApi> {
    const node = new NodeApi(await openSecureApi({ clock }), clock, cri, more);
    const unlessThere = (error: unknown): void => {
      if (!isAlreadyExists(error)) throw error;
    };
    await node.client
      .resource(RESOURCES.namespaces)
      .create({ metadata: { name: "default" } })
      .catch(unlessThere);
    await node.client
      .resource(RESOURCES.serviceAccounts, "default")
      .create({ metadata: { name: "default" } })
      .catch(unlessThere);
    await node.start();
    return node;
  }
  /** The node's process begins, or begins again. */
  async start(): Promise<void> {
    const own = this.#api.ca.issue("system:node:n1", { usages: ["server"] });
    this.kubelet = await startKubelet({
      client: this.client,
      clock: this.#clock,
      random: seededRandom(1),
      log: SILENT,
      cri: this.#cri,
      name: "n1",
      address: "127.0.0.1",
      root: this.root,
      guardsDisk: false,
      manifests: this.manifests,
      version: "v1.36.0",
      access: { identify: async () => ANYONE, allows: async () => true },
      tls: { key: own.keyPem, cert: own.certPem, ca: this.#api.ca.ca.certPem },
      port: this.port,
      ...this.#more,
    });
  }
  async stop(): Promise<void> {
    await this.kubelet.stop();
    await this.#api.stop();
    // Secrets are in memory there.
    await removePodFolder(this.root);
  }

  pods() {
    return this.client.resource<Pod>(RESOURCES.pods, "default");
  }
  create(name: string, spec: object): Promise<Pod> {
    const common = { nodeName: "n1", automountServiceAccountToken: false, terminationGracePeriodSeconds: 1 };
    return this.pods().create({ metadata: { name }, spec: { ...common, containers: [{ name, image: "i" }], ...spec } });
  }
  untilPod(name: string, what: string, is: (pod: Pod) => boolean): Promise<Pod> {
    return until(`${name} ${what}`, async () => {
      const pod = await this.pods().get(name);
      return is(pod) ? pod : undefined;
    });
  }
  untilForgotten(name: string): Promise<boolean> {
    return until(`${name} is forgotten`, () =>
      this.pods()
        .get(name)
        .then(() => false, isNotFound),
    );
  }
}
export const isReady = (pod: Pod): boolean => pod.status.containerStatuses?.every(({ ready }) => ready) ?? false;
