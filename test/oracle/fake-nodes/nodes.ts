// Registers the fake nodes, and sends their heartbeats.
import { type Client, MERGE_PATCH, STRATEGIC_PATCH, type Watcher } from "./client.ts";
import { nodeStatus } from "./node-status.ts";
import { addressIn, instruction, type Node, timestamp } from "./objects.ts";

const ZONES = ["zone-a", "zone-b", "zone-c"];
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
const LEASE_SECONDS = 40;

/** A change of the node's UID or `fake/` annotations triggers an immediate status update. */
const inputsOf = ({ metadata }: Node): string =>
  JSON.stringify([metadata.uid, Object.entries(metadata.annotations ?? {}).filter(([key]) => key.startsWith("fake/"))]);

export class Nodes implements Watcher<Node> {
  readonly #client: Client;
  readonly #ownNames: readonly string[];
  readonly #onChange: (name: string) => void;
  /** The nodes in `#ownNames`, and those with the label `fake/managed`. */
  readonly #managed = new Map<string, Node>();
  readonly #serials = new Map<string, number>();

  constructor(client: Client, ownNames: readonly string[], onChange: (name: string) => void) {
    this.#client = client;
    this.#ownNames = ownNames;
    this.#onChange = onChange;
  }

  /** A node that exists already is adopted. */
  async register(): Promise<void> {
    for (const [index, name] of this.#ownNames.entries()) {
      const labels = {
        "kubernetes.io/hostname": name,
        "kubernetes.io/os": "linux",
        "kubernetes.io/arch": "amd64",
        "topology.kubernetes.io/zone": ZONES[index % ZONES.length] ?? "",
      };
      const node = { apiVersion: "v1", kind: "Node", metadata: { name, labels } };
      await this.#client.send("POST", "/api/v1/nodes", { ...node, status: this.#statusOf(node) });
    }
  }

  replace(nodes: readonly Node[]): void {
    this.#managed.clear();
    for (const node of nodes) this.update(node);
  }

  update(node: Node): void {
    const { name, labels } = node.metadata;
    if (!this.#ownNames.includes(name) && labels?.["fake/managed"] !== "true") return this.delete(node);
    const existing = this.#managed.get(name);
    this.#managed.set(name, node);
    if (existing !== undefined && inputsOf(existing) === inputsOf(node)) return;
    this.#startHeartbeat(node);
    this.#onChange(name);
  }

  delete(node: Node): void {
    this.#managed.delete(node.metadata.name);
  }

  /** Whether the node is managed here and its heartbeats are not disabled by annotation. */
  isAlive(name: string): boolean {
    const node = this.#managed.get(name);
    return node !== undefined && instruction(node, "heartbeat") !== "false";
  }

  addressOf(name: string): string {
    const serial = this.#serials.get(name) ?? this.#serials.size + 1;
    this.#serials.set(name, serial);
    const reported = this.#managed.get(name)?.status?.addresses?.find(({ type }) => type === "InternalIP");
    return reported?.address ?? addressIn("10.128", serial);
  }

  sendHeartbeats(): void {
    for (const node of this.#managed.values()) this.#startHeartbeat(node);
  }

  #statusOf(node: Node): object {
    return nodeStatus(node, { address: this.addressOf(node.metadata.name), now: timestamp() });
  }

  #startHeartbeat(node: Node): void {
    if (node.metadata.deletionTimestamp !== undefined || !this.isAlive(node.metadata.name)) return;
    this.#heartbeat(node).catch((error: unknown) => this.#client.log(`heartbeat of ${node.metadata.name}: ${error}`));
  }

  async #heartbeat(node: Node): Promise<void> {
    const { name, uid } = node.metadata;
    const patch = { metadata: { uid }, status: this.#statusOf(node) };
    if ((await this.#client.send("PATCH", `/api/v1/nodes/${name}/status`, patch, STRATEGIC_PATCH)).status === 404) return;
    // A Lease's renewTime is a MicroTime, which needs six fractional digits.
    const renewTime = new Date().toISOString().replace("Z", "000Z");
    if ((await this.#client.send("PATCH", `${LEASES}/${name}`, { spec: { renewTime } }, MERGE_PATCH)).status !== 404) return;
    await this.#client.send("POST", LEASES, {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { name, ownerReferences: [{ apiVersion: "v1", kind: "Node", name, uid }] },
      spec: { holderIdentity: name, leaseDurationSeconds: LEASE_SECONDS, renewTime },
    });
  }
}
