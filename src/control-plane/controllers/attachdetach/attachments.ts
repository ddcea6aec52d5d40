import { type Node, type PersistentVolume, RESOURCES, type VolumeAttachment } from "../../../kube/api/index.ts";
import { type Informer, type InformerFactory, isAlreadyExists, type RestClient } from "../../../kube/client/index.ts";
import { attachmentName, uniqueName } from "../../../kube/csi/names/index.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { type AttachedVolume, fromSpec, fromVolume } from "./needs.ts";
import { type AttachmentState, stateOf } from "./plan.ts";

/** What pods are told when an attempt to attach a volume ends. */
type Outcome = { readonly kind: "attached" } | { readonly kind: "failed"; readonly why: string };
interface Known {
  readonly attachment: VolumeAttachment;
  /** The volume's name in the status of nodes. */
  readonly unique: string;
}

/** The cache shows what was created after a moment. If it does not by then, the object was removed while the cache did not follow. */
const UNSEEN_MS_MAX = 10_000;
const PREFIX = "kubernetes.io/csi/";

/** All attachments, with what this process wrote and the cache does not show yet. */
export class Attachments {
  readonly informer: Informer<VolumeAttachment>;
  readonly #client: RestClient;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #nodes: Informer<Node>;
  readonly #created = new Map<string, { readonly attachment: VolumeAttachment; readonly atMs: number }>();
  /** Uids of those whose deletion was requested. */
  readonly #deleted = new Set<string>();
  /** By uid: a volume's object may go before its attachment. */
  readonly #uniques = new Map<string, string>();
  /** Names of those that pods still wait for, and the last failure that they were told of. */
  readonly #awaited = new Set<string>();
  readonly #failures = new Map<string, string>();

  constructor(informers: InformerFactory, client: RestClient, volumes: Informer<PersistentVolume>) {
    this.#client = client;
    this.#volumes = volumes;
    this.#nodes = informers.of<Node>(RESOURCES.nodes);
    this.informer = informers.of<VolumeAttachment>(RESOURCES.volumeAttachments);
    this.informer.addIndex("node", ({ spec }) => [spec.nodeName]);
  }
  /** The cache has heard of it. */
  seen({ metadata: { name, uid } }: VolumeAttachment, isGone: boolean): void {
    if (this.#created.get(name)?.attachment.metadata.uid === uid) this.#created.delete(name);
    if (!isGone) return;
    this.#deleted.delete(uid);
    this.#uniques.delete(uid);
    this.#failures.delete(name);
  }

  get(name: string): VolumeAttachment | undefined {
    return this.informer.lister.get(name) ?? this.#created.get(name)?.attachment;
  }
  stateOf(attachment: VolumeAttachment): AttachmentState {
    return this.#deleted.has(attachment.metadata.uid) ? "detaching" : stateOf(attachment);
  }
  /** Those of a node that this controller made: other programs may attach volumes too. */
  on(nodeName: string): readonly Known[] {
    const created = [...this.#created.values()].flatMap(({ attachment }) => (attachment.spec.nodeName === nodeName ? attachment : []));
    return this.#known([...this.informer.lister.by("node", nodeName), ...created]).filter(({ attachment: { metadata, spec }, unique }) => {
      const handle = unique.slice(`${PREFIX}${spec.attacher}^`.length);
      return attachmentName({ driver: spec.attacher, handle }, nodeName) === metadata.name;
    });
  }
  /** All of a volume, whichever program made them. */
  of(volume: AttachedVolume): readonly VolumeAttachment[] {
    const created = [...this.#created.values()].map(({ attachment }) => attachment);
    return this.#known([...this.informer.lister.list(), ...created]).flatMap((one) => (one.unique === volume.unique ? one.attachment : []));
  }
  #known(attachments: readonly VolumeAttachment[]): readonly Known[] {
    return attachments.flatMap((attachment) => {
      const unique = this.#uniqueOf(attachment);
      return unique === undefined ? [] : { attachment, unique };
    });
  }
  #uniqueOf(attachment: VolumeAttachment): string | undefined {
    const { uid } = attachment.metadata;
    const known = this.#uniques.get(uid) ?? this.#findUnique(attachment);
    if (known !== undefined) this.#uniques.set(uid, known);
    return known;
  }
  #findUnique({ metadata, spec: { source, attacher, nodeName } }: VolumeAttachment): string | undefined {
    if (source.inlineVolumeSpec !== undefined) return fromSpec("", source.inlineVolumeSpec, source)?.unique;
    const volume = this.#volumes.lister.get(source.persistentVolumeName ?? "");
    if (volume !== undefined) return fromVolume(volume)?.unique;
    // The volume's object is gone, but its node still names what is attached.
    const prefix = `${PREFIX}${attacher}^`;
    const names = (this.#nodes.lister.get(nodeName)?.status.volumesAttached ?? []).map(({ name }) => name);
    const handles = names.flatMap((name) => (name.startsWith(prefix) ? name.slice(prefix.length) : []));
    const handle = handles.find((one) => attachmentName({ driver: attacher, handle: one }, nodeName) === metadata.name);
    return handle === undefined ? undefined : uniqueName({ driver: attacher, handle });
  }

  async create(name: string, { driver, source }: AttachedVolume, nodeName: string, nowMs: number): Promise<void> {
    const target = this.#client.resource<VolumeAttachment>(RESOURCES.volumeAttachments);
    const made = target.create({ metadata: { name }, spec: { attacher: driver, nodeName, source } });
    const attachment = await made.catch((error: unknown) => {
      if (!isAlreadyExists(error)) throw error;
      return target.get(name);
    });
    if (this.informer.lister.get(name)?.metadata.uid !== attachment.metadata.uid) this.#created.set(name, { attachment, atMs: nowMs });
    this.#awaited.add(name);
  }
  async delete({ metadata: { name, uid } }: VolumeAttachment): Promise<void> {
    await this.#client
      .resource<VolumeAttachment>(RESOURCES.volumeAttachments)
      .delete(name, { preconditions: { uid } })
      .catch(ignoreNotFoundError);
    if (this.get(name)?.metadata.uid === uid) this.#deleted.add(uid);
  }
  /** Forgets what was created, and removed before the cache saw it. */
  async checkUnseen(nowMs: number): Promise<void> {
    const target = this.#client.resource<VolumeAttachment>(RESOURCES.volumeAttachments);
    for (const [name, { attachment, atMs }] of [...this.#created]) {
      if (nowMs - atMs > UNSEEN_MS_MAX && (await target.get(name).catch(ignoreNotFoundError)) === undefined) this.seen(attachment, true);
    }
  }

  /** What became of an attachment that was asked for; each outcome once. */
  outcomeOf(attachment: VolumeAttachment): Outcome | undefined {
    const { name } = attachment.metadata;
    const state = this.stateOf(attachment);
    if (state === "attached") return this.#awaited.delete(name) ? { kind: "attached" } : undefined;
    const { time, message: why = "" } = attachment.status?.attachError ?? {};
    const failure = `${time} ${why}`;
    if (state !== "failed" || this.#failures.get(name) === failure) return undefined;
    this.#failures.set(name, failure);
    return { kind: "failed", why };
  }
}
