import { type Node, type Pod, RESOURCES, type VolumeAttachment } from "../../../kube/api/index.ts";
import { type Informer, keyOf } from "../../../kube/client/index.ts";
import { attachmentName } from "../../../kube/csi/names/index.ts";
import { encodeJson } from "../../../kube/meta/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, type Watch, watching } from "../framework/types.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { Attachments } from "./attachments.ts";
import { type AttachedVolume, mayNeedAttachment, VolumeNeeds } from "./needs.ts";
import { healthOf, multiAttachText, planAttach, planDetach } from "./plan.ts";

/**
 * Asks for volumes of drivers to be attached to the nodes of their pods, and to be detached after the last one. The driver's attacher does it. One worker
 * alone decides, as in Kubernetes: two could attach a volume to two nodes at once.
 */
export const attachDetachRow: ControllerDefinition = {
  name: "attachdetach",
  account: "attachdetach-controller",
  workers: 1,
  reads: [
    RESOURCES.pods,
    RESOURCES.nodes,
    RESOURCES.persistentVolumeClaims,
    RESOURCES.persistentVolumes,
    RESOURCES.csiDrivers,
    RESOURCES.volumeAttachments,
  ],
  create: (context) => new AttachDetach(context),
};

/** What waits for another node is looked at again by then, even if no event tells that it may go on. */
const LOOK_AGAIN_MS = 30_000;
type Needs = ReturnType<VolumeNeeds["on"]>;
const earlier = (a: number | undefined, b: number | undefined): number | undefined =>
  a === undefined ? b : b === undefined ? a : Math.min(a, b);

class AttachDetach implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #nodes: Informer<Node>;
  readonly #needs: VolumeNeeds;
  readonly #attachments: Attachments;
  /** When a volume was first not needed any more, by the name of its attachment. A new leader begins again, as Kubernetes does. */
  readonly #unneededSinceMs = new Map<string, number>();
  /** By node: volumes that another node has, of which the pods were told. */
  readonly #reported = new Map<string, ReadonlySet<string>>();
  /** Nodes as the last write of their status left them. */
  readonly #written = new Map<string, Node>();
  /** Nodes with pods that wait until a volume leaves another node. */
  readonly #waiting = new Set<string>();
  /** What a deleted node used last. */
  readonly #lastInUse = new Map<string, readonly string[]>();

  constructor(context: ControllerContext) {
    const { informers, client } = context;
    this.#x = context;
    this.#nodes = informers.of<Node>(RESOURCES.nodes);
    this.#needs = new VolumeNeeds(informers);
    this.#attachments = new Attachments(informers, client, this.#needs.volumes);
    const { pods, claims, volumes } = this.#needs;
    this.watches = [
      watching(pods, (pod, { kind }) => {
        if (kind === "delete") this.#needs.forget(pod);
        return pod.spec.nodeName && mayNeedAttachment(pod) ? [pod.spec.nodeName] : undefined;
      }),
      // What a pod needs may be known later than the pod.
      watching(claims, (claim, { kind }) => (kind === "delete" ? undefined : this.#needs.nodesOf(keyOf(claim)))),
      watching(volumes, ({ spec }) => spec.claimRef && this.#needs.nodesOf(`${spec.claimRef.namespace}/${spec.claimRef.name}`)),
      watching(this.#attachments.informer, (attachment, { kind }) => {
        this.#attachments.seen(attachment, kind === "delete");
        return [attachment.spec.nodeName, ...this.#waiting];
      }),
      watching(this.#nodes, (node, { kind, old }) => this.#nodeChanged(node, kind === "delete", old)),
    ];
  }
  #nodeChanged(node: Node, isGone: boolean, old: Node | undefined): readonly string[] | undefined {
    const { name } = node.metadata;
    if (isGone) {
      this.#lastInUse.set(name, node.status.volumesInUse ?? []);
      this.#written.delete(name);
    } else this.#lastInUse.delete(name);
    const facts = (of: Node | undefined): string =>
      encodeJson([healthOf(of), of?.status.volumesInUse, (of?.status.volumesAttached ?? []).length]);
    return isGone || old === undefined || facts(node) !== facts(old) ? [name] : undefined;
  }

  async reconcile(nodeName: string): Promise<number | undefined> {
    await this.#attachments.checkUnseen(this.#x.clock.monotonicMs());
    const needs = this.#needs.on(nodeName);
    this.#reported.set(nodeName, new Set([...(this.#reported.get(nodeName) ?? [])].filter((unique) => needs.has(unique))));
    // First, so that a volume can leave this node for another one.
    const again = earlier(await this.#detach(nodeName, needs), await this.#attach(nodeName, needs));
    await this.#report(nodeName, new Set());
    if (this.#attachments.on(nodeName).length === 0) this.#lastInUse.delete(nodeName);
    return again;
  }

  async #attach(nodeName: string, needs: Needs): Promise<number | undefined> {
    this.#waiting.delete(nodeName);
    const failures: unknown[] = [];
    for (const { volume, pods } of needs.values()) {
      const name = attachmentName(volume, nodeName);
      const existing = this.#attachments.get(name);
      if (existing !== undefined) {
        this.#unneededSinceMs.delete(name);
        this.#tellOutcome(existing, volume, pods);
        continue;
      }
      // Pods of a deleted node keep what they have, and get nothing more.
      if (this.#nodes.lister.get(nodeName) === undefined) continue;
      const elsewhere = this.#attachments.of(volume).filter(({ spec }) => spec.nodeName !== nodeName);
      const plan = planAttach(
        volume.modes,
        elsewhere.map((one) => this.#attachments.stateOf(one)),
      );
      if (plan === "attach") {
        // One volume that is refused must not keep the others from their pods.
        const created = this.#attachments.create(name, volume, nodeName, this.#x.clock.monotonicMs());
        await created.catch((error: unknown) => failures.push(error));
        continue;
      }
      this.#waiting.add(nodeName);
      if (plan === "report") this.#reportOnce(nodeName, volume, { pods, nodes: elsewhere.map(({ spec }) => spec.nodeName) });
    }
    if (failures.length > 0) throw failures[0];
    return this.#waiting.has(nodeName) ? LOOK_AGAIN_MS : undefined;
  }
  #reportOnce(
    nodeName: string,
    volume: AttachedVolume,
    { pods, nodes }: { readonly pods: readonly Pod[]; readonly nodes: readonly string[] },
  ): void {
    const reported = this.#reported.get(nodeName) ?? new Set();
    if (reported.has(volume.unique)) return;
    this.#reported.set(nodeName, new Set([...reported, volume.unique]));
    const users = nodes.flatMap((node) => this.#needs.on(node).get(volume.unique)?.pods ?? []);
    const named = users.map(({ metadata: { namespace = "", name } }) => ({ namespace, name }));
    for (const pod of pods)
      this.#x.events.event(pod, "Warning", "FailedAttachVolume", multiAttachText(volume.name, pod.metadata.namespace ?? "", named));
  }
  #tellOutcome(attachment: VolumeAttachment, { name }: AttachedVolume, pods: readonly Pod[]): void {
    const outcome = this.#attachments.outcomeOf(attachment);
    if (outcome === undefined) return;
    const about = `for volume ${JSON.stringify(name)}`;
    for (const pod of pods) {
      if (outcome.kind === "attached")
        this.#x.events.event(pod, "Normal", "SuccessfulAttachVolume", `AttachVolume.Attach succeeded ${about} `);
      else this.#x.events.event(pod, "Warning", "FailedAttachVolume", `AttachVolume.Attach failed ${about} : ${outcome.why}`);
    }
  }

  async #detach(nodeName: string, needs: Needs): Promise<number | undefined> {
    const node = this.#nodes.lister.get(nodeName);
    const nowMs = this.#x.clock.monotonicMs();
    // A node that is not known may use all of them.
    const inUse = node === undefined ? this.#lastInUse.get(nodeName) : (node.status.volumesInUse ?? []);
    const leaving: { readonly attachment: VolumeAttachment; readonly unique: string; readonly verify: boolean }[] = [];
    let again: number | undefined;
    for (const { attachment, unique } of this.#attachments.on(nodeName)) {
      if (needs.has(unique) || this.#attachments.stateOf(attachment) === "detaching") continue;
      const { name } = attachment.metadata;
      const sinceMs = this.#unneededSinceMs.get(name) ?? nowMs;
      this.#unneededSinceMs.set(name, sinceMs);
      const plan = planDetach({ isMounted: inUse?.includes(unique) ?? true, ...healthOf(node), waitedMs: nowMs - sinceMs });
      if (plan.kind === "detach") leaving.push({ attachment, unique, verify: plan.verify });
      else again = earlier(again, plan.againMs);
    }
    if (leaving.length === 0) return again;
    // A kubelet mounts what its node's status names, so that goes first.
    await this.#report(nodeName, new Set(leaving.map(({ unique }) => unique)));
    const inUseNow = leaving.some(({ verify }) => verify) ? await this.#inUseNow(nodeName) : [];
    for (const { attachment, unique, verify } of leaving) {
      if (verify && inUseNow.includes(unique)) again = earlier(again, LOOK_AGAIN_MS);
      else {
        await this.#attachments.delete(attachment);
        this.#unneededSinceMs.delete(attachment.metadata.name);
      }
    }
    return again;
  }
  /** According to the server: the cache may be late. */
  async #inUseNow(nodeName: string): Promise<readonly string[]> {
    const node = await this.#x.client.resource<Node>(RESOURCES.nodes).get(nodeName).catch(ignoreNotFoundError);
    return node?.status.volumesInUse ?? [];
  }

  /** Writes into the node's status what is attached, without those that are about to leave. */
  async #report(nodeName: string, leaving: ReadonlySet<string>): Promise<void> {
    const node = this.#latest(nodeName);
    if (node === undefined) return;
    const attached = this.#attachments
      .on(nodeName)
      .filter(({ attachment, unique }) => this.#attachments.stateOf(attachment) === "attached" && !leaving.has(unique))
      .map(({ unique }) => unique)
      .sort();
    const said = (node.status.volumesAttached ?? []).map(({ name }) => name).sort();
    if (said.join() === attached.join()) return;
    const status = { volumesAttached: attached.map((name) => ({ name, devicePath: "" })) };
    const nodes = this.#x.client.resource<Node>(RESOURCES.nodes);
    const written = await nodes.patch(nodeName, "merge", { status }, { subresource: "status" }).catch(ignoreNotFoundError);
    if (written !== undefined) this.#written.set(nodeName, written);
  }
  /** As this process wrote it, until the cache shows that. */
  #latest(nodeName: string): Node | undefined {
    const cached = this.#nodes.lister.get(nodeName);
    const written = this.#written.get(nodeName);
    if (cached === undefined || written === undefined) return cached;
    const isLate =
      cached.metadata.uid === written.metadata.uid && BigInt(cached.metadata.resourceVersion) < BigInt(written.metadata.resourceVersion);
    if (!isLate) this.#written.delete(nodeName);
    return isLate ? written : cached;
  }
}
