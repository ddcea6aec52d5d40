import { existsSync } from "node:fs";
import { mkdir, readlink, stat } from "node:fs/promises";
import { isAbsolute, join } from "node:path";
import { type PersistentVolume, type PersistentVolumeClaim, type Pod, RESOURCES, type Volume } from "../../../kube/api/index.ts";
import type { RestClient } from "../../../kube/client/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { type DriverVolume, type DriverVolumes, inlineVolume, volumeOfClaim } from "../../csi/index.ts";
import type { CertificateSources } from "../certificates/index.ts";
import { isFolderVolume, resizedStatusPatch } from "../claims/index.ts";
import { ConfigError, containersOf, filesOf, type NodeView, type VolumeFile, wholeOf } from "../config/index.ts";
import type { MountedClaim, NodeMetrics, VolumeCounts } from "../telemetry/index.ts";
import { fingerprintOf, writeAtomically } from "./atomic-writer.ts";
import { blockDevice } from "./block.ts";
import { openToAll } from "./empty-dir.ts";
import { growFileSystem } from "./file-system.ts";
import { keepsLabels, pluginOf, prepareKind } from "./kinds.ts";
import { KEY_FILE_BYTES_MAX, REFRESH_MS } from "./limits.ts";
import { checkThere, isDevice, localPath, MissingPath } from "./local.ts";
import { mountMemory, mountOpened, PARTS } from "./mounts.ts";
import { PodObjects } from "./objects.ts";
import { openInside, pathOfOpened, readInside } from "./open-inside.ts";
import { giveToGroup } from "./ownership.ts";
import { PodTokens } from "./tokens.ts";

export interface PodVolumesOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  /** The pod's folder on the node. */
  readonly root: string;
  /** Where the volumes are that were made on this machine, if any are. */
  readonly claims?: string | undefined;
  readonly node: () => NodeView;
  /** Returns the folders of the node's other pods that have not ended. */
  readonly neighbours?: () => readonly string[];
  readonly drivers: Pick<DriverVolumes, "publish" | "grow">;
  readonly certificates: Pick<CertificateSources, "load">;
  readonly metrics: Pick<NodeMetrics, "mount">;
}

/** This subfolder of a pod's folder holds an empty marker folder for each local volume that was prepared for the pod. */
const IN_USE = "local-volumes";

/** The volumes of one pod: folders of the node that its containers mount. */
export class PodVolumes {
  readonly #o: PodVolumesOptions;
  readonly #tokens: PodTokens;
  readonly #paths = new Map<string, string>();
  /** Plugins of volumes whose claims were read. */
  readonly #plugins = new Map<string, string>();
  /** Volumes that their drivers renew, or that may grow. */
  readonly #renewed = new Set<string>();
  /** Holds the read-only volumes, which nothing on this machine may modify on behalf of this pod. */
  readonly #readOnlyVolumes = new Set<string>();
  /** Paths of people's data, which no start may replace by an empty folder. */
  readonly #data = new Set<string>();
  /** What the files of a volume were when they were written. */
  readonly #written = new Map<string, string>();
  #told = "";
  #freshUntilMs = Number.NEGATIVE_INFINITY;
  /** These count the calls of `markStale`, and those among them that a completed refresh has covered. */
  #changes = 0;
  #writtenChanges = 0;
  #busy: Promise<void> = Promise.resolve();
  constructor(options: PodVolumesOptions) {
    this.#o = options;
    this.#tokens = new PodTokens(options.client, options.clock);
  }

  /** After how many milliseconds the files of the API may be old; undefined: the pod has none. */
  staleAfterMs(pod: Pod): number | undefined {
    if (!(pod.spec.volumes ?? []).some((volume) => this.#isRenewed(volume))) return undefined;
    if (this.#changes !== this.#writtenChanges || this.#told !== metadataText(pod)) return 0;
    return Math.max(0, this.#freshUntilMs - this.#o.clock.monotonicMs());
  }
  /** A source has changed, so the next `prepare` rewrites the files, even if one is running now. */
  markStale(): void {
    this.#changes++;
  }
  #isRenewed(volume: Volume): boolean {
    return isFilled(volume) || this.#renewed.has(volume.name);
  }
  /** Makes what is missing, and renews what the API fills from time to time. Rejects with the volume's name in a ConfigError. */
  prepare(pod: Pod): Promise<void> {
    // A refresh and a container's start may ask at the same time.
    const next = this.#busy.then(() => this.#prepareAll(pod));
    this.#busy = next.catch(() => {});
    return next;
  }
  /** Rewrites the volumes whose content comes from the API, with new tokens, because the cluster's keys are being rotated. */
  renew(pod: Pod, isNeeded: () => boolean): Promise<void> {
    const next = this.#busy.then(async () => {
      this.#tokens.expire();
      for (const volume of pod.spec.volumes ?? [])
        if (isNeeded() && isFilled(volume) && this.#paths.has(volume.name))
          await this.#prepareOne(pod, volume).catch(unlessUnrelated(volume));
    });
    this.#busy = next.catch(() => {});
    return next;
  }
  async #prepareAll(pod: Pod): Promise<void> {
    const { volumes = [] } = pod.spec;
    const isFresh = this.staleAfterMs(pod) !== 0;
    const changes = this.#changes;
    const failures: ConfigError[] = [];
    for (const volume of volumes) {
      // The files of an image are mounted by the runtime.
      if (volume.image !== undefined || (this.#paths.has(volume.name) && (isFresh || !this.#isRenewed(volume)))) continue;
      try {
        const path = await this.#o.metrics.mount(
          () => this.#pluginOf(volume),
          () => this.#prepareOne(pod, volume),
        );
        this.#paths.set(volume.name, path);
      } catch (error) {
        failures.push(new ConfigError(failureText(volume.name, error as Error), { cause: error }));
      }
    }
    // One that cannot be renewed does not keep the others from it.
    if (failures[0] !== undefined) throw failures[0];
    // Only now it is known which ones their drivers renew.
    if (isFresh && this.staleAfterMs(pod) !== 0) return;
    this.#writtenChanges = changes;
    this.#told = metadataText(pod);
    this.#freshUntilMs = this.#o.clock.monotonicMs() + REFRESH_MS;
  }
  /** Where a volume is on the node. */
  async pathOf(volume: string): Promise<string> {
    const root = this.#paths.get(volume);
    if (root === undefined) throw new ConfigError(`volume "${volume}" is not mounted`);
    // It may have gone since the pod's first container started.
    if (this.#data.has(root)) await checkThere(root);
    return root;
  }
  /** A container gets its files with its own SELinux label. */
  isLabelled(volume: Volume): boolean {
    return volume.image === undefined && !this.#readOnlyVolumes.has(volume.name) && !keepsLabels(this.#pluginOf(volume));
  }
  /** Returns the node's path at which a subPath is mounted for one container. A missing subPath is created, unless the volume is read-only. */
  async partOf({ volume, subPath, container, index, isShared }: VolumePart): Promise<string> {
    const root = await this.pathOf(volume);
    if (isAbsolute(subPath)) throw new ConfigError(`error SubPath \`${subPath}\` must not be an absolute path`);
    if (subPath.split("/").includes("..")) throw new ConfigError(`unable to provision SubPath \`${subPath}\`: must not contain '..'`);
    const folder = await stat(root).catch(() => undefined);
    if (folder === undefined) throw new ConfigError(`stat ${root}: no such file or directory`);
    const isThere = (await stat(join(root, subPath)).catch(() => undefined)) !== undefined;
    try {
      // Write access to the volume includes its parts.
      const part = await openInside(root, subPath, this.#readOnlyVolumes.has(volume) ? {} : { folderMode: folder.mode & 0o7777 });
      try {
        // Mounts of such a container, which is privileged, have to reach the machine: that needs the original place.
        if (isShared) return await readlink(pathOfOpened(part));
        const target = join(this.#o.root, PARTS, volume, container, `${index}`);
        await mountOpened(part, target);
        return target;
      } finally {
        await part.close();
      }
    } catch (error) {
      // Kubernetes' words: more would tell the pod's author about files of the machine.
      const step = isThere ? "prepare subPath" : "create subPath directory";
      throw new ConfigError(`failed to ${step} for volumeMount "${volume}" of container "${container}"`, { cause: error });
    }
  }
  /** A small file that a container of the pod wrote; undefined if there is none, or another kind of file. */
  async readKeyFile(volume: string, path: string): Promise<Buffer | undefined> {
    return readInside(await this.pathOf(volume), path, KEY_FILE_BYTES_MAX).catch(() => undefined);
  }
  /** Where the pod's own volumes are on the node's disk. */
  folders(pod: Pod): ReadonlyMap<string, string> {
    const own = (pod.spec.volumes ?? []).filter(({ emptyDir }) => emptyDir !== undefined && emptyDir.medium !== "Memory");
    return new Map(own.flatMap(({ name }) => (this.#paths.has(name) ? [[name, this.#paths.get(name) ?? ""] as const] : [])));
  }
  #pluginOf(volume: Volume): string {
    return this.#plugins.get(volume.name) ?? pluginOf(volume);
  }
  /** `isNeeded`: the pod has not ended. */
  counts({ metadata, spec: { volumes = [] } }: Pod, isNeeded: boolean): VolumeCounts & { readonly claims: readonly MountedClaim[] } {
    const own = volumes.filter(({ image }) => image === undefined);
    const mounted = own.filter(({ name }) => this.#paths.has(name));
    const claims = mounted.flatMap(({ name, persistentVolumeClaim: claim, ephemeral }) => {
      if (claim === undefined && ephemeral === undefined) return [];
      const claimName = claim?.claimName ?? `${metadata.name}-${name}`;
      return [{ namespace: metadata.namespace ?? "", name: claimName, path: this.#paths.get(name) ?? "" }];
    });
    const plugins = (of: readonly Volume[]): readonly string[] => of.map((volume) => this.#pluginOf(volume));
    return { mounted: plugins(mounted), wanted: isNeeded ? plugins(own) : [], claims };
  }
  async #prepareOne(pod: Pod, volume: Volume): Promise<string> {
    if (volume.persistentVolumeClaim !== undefined || volume.ephemeral !== undefined) return this.#claimPath(pod, volume);
    const inline = inlineVolume(pod, volume);
    if (inline !== undefined) return this.#ofDriver(pod, volume.name, inline);
    const folderOf = (plugin: string): string => this.#folderOf(plugin, volume.name);
    const prepared = await prepareKind(volume, { pod, folderOf });
    if (prepared !== undefined) return prepared.path;
    const files = await this.#filesOf(pod, volume);
    if (files === undefined) throw new ConfigError("this node has no driver for such volumes");
    const path = folderOf(pluginOf(volume).replace("kubernetes.io/", ""));
    await this.#write(path, files, { group: pod.spec.securityContext?.fsGroup, isSecret: volume.configMap === undefined });
    return path;
  }
  /** Programs watch these folders: what has not changed is left alone. */
  async #write(path: string, files: readonly VolumeFile[], { group, isSecret }: Writing): Promise<void> {
    const fingerprint = fingerprintOf(files);
    if (this.#written.get(path) === fingerprint) return;
    await mkdir(path, { recursive: true });
    if (isSecret && process.getuid?.() === 0) await mountMemory(path, 0);
    await openToAll(path, group);
    await writeAtomically(path, files, group);
    this.#written.set(path, fingerprint);
  }
  async #filesOf(pod: Pod, volume: Volume) {
    const { client, node } = this.#o;
    const objects = new PodObjects(client, pod);
    const sources = volume.projected?.sources ?? [];
    const configMaps = [volume.configMap, ...sources.map((s) => s.configMap)].flatMap((ref) => (ref === undefined ? [] : [ref.name]));
    const secrets = [volume.secret?.secretName, ...sources.map((s) => s.secret?.name)].filter((name) => name !== undefined);
    const certificates = await this.#o.certificates.load(pod, volume);
    await Promise.all([objects.load("configMap", configMaps), objects.load("secret", secrets), this.#tokens.load(pod, volume)]);
    return filesOf(pod, volume, {
      ...certificates,
      configMap: (name) => objects.configMap(name),
      secret: (name) => objects.secret(name),
      token: (audience, expirationSeconds) => this.#tokens.of(audience, expirationSeconds),
      node: node(),
    });
  }
  #folderOf(kind: string, name: string): string {
    return join(this.#o.root, "volumes", `kubernetes.io~${kind}`, name);
  }
  async #claimPath(pod: Pod, volume: Volume): Promise<string> {
    const { client } = this.#o;
    const { namespace, name } = pod.metadata;
    const claimName = volume.persistentVolumeClaim?.claimName ?? `${name}-${volume.name}`;
    const claim = await client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, namespace).get(claimName);
    const bound = await client.resource<PersistentVolume>(RESOURCES.persistentVolumes).get(claim.spec.volumeName ?? "");
    this.#plugins.set(volume.name, pluginOf(bound.spec));
    const mode = bound.spec.volumeMode ?? "Filesystem";
    checkMode(pod, volume.name, mode);
    if (isOnlyRead(pod, volume)) this.#readOnlyVolumes.add(volume.name);
    const ofDriver = volumeOfClaim(bound);
    if (ofDriver !== undefined) {
      const readOnly = ofDriver.readOnly || this.#readOnlyVolumes.has(volume.name);
      const path = await this.#ofDriver(pod, volume.name, { ...ofDriver, readOnly });
      if (!readOnly) await this.#grow(claim, bound, (bytes) => this.#o.drivers.grow(pod, { volume: ofDriver, path, bytes }));
      return path;
    }
    const path = this.#paths.get(volume.name) ?? (await this.#withoutDriver(pod, volume, bound));
    // The masters grow the volumes that they provisioned.
    if (bound.spec.local === undefined || isFolderVolume(bound) || isReadOnly(volume)) return path;
    this.#renewed.add(volume.name);
    const device = bound.spec.local.path;
    await this.#grow(claim, bound, async () => {
      if (mode === "Filesystem" && (await isDevice(device))) await growFileSystem({ device, folder: path });
      return true;
    });
    return path;
  }
  async #withoutDriver(pod: Pod, volume: Volume, bound: PersistentVolume): Promise<string> {
    const { claims, root, neighbours } = this.#o;
    if (bound.spec.volumeMode === "Block") {
      if (bound.spec.local === undefined) throw new ConfigError("block devices come from local volumes and drivers only");
      const path = localPath(bound, claims);
      await checkThere(path);
      return blockDevice(root, volume.name, path);
    }
    const folderOf = (plugin: string): string => this.#folderOf(plugin, bound.metadata.name);
    const markIn = (podFolder: string): string => join(podFolder, IN_USE, bound.metadata.name);
    const isInUse = [root, ...(neighbours?.() ?? [])].some((podFolder) => existsSync(markIn(podFolder)));
    const prepared = await prepareKind(bound.spec, {
      pod,
      bound,
      claims,
      folderOf,
      isInUse,
      isReadOnly: this.#readOnlyVolumes.has(volume.name),
    });
    if (prepared === undefined) throw new ConfigError("this node has no driver for such volumes");
    if (!prepared.isData) return prepared.path;
    this.#data.add(prepared.path);
    await mkdir(markIn(root), { recursive: true, mode: 0o750 });
    return prepared.path;
  }
  async #ofDriver(pod: Pod, name: string, volume: DriverVolume): Promise<string> {
    const { path, needsGroup, isRenewed } = await this.#o.drivers.publish(pod, this.#o.root, volume);
    if (isRenewed) this.#renewed.add(name);
    if (volume.readOnly) this.#readOnlyVolumes.add(name);
    if (needsGroup && !this.#paths.has(name)) await giveToGroup(path, pod);
    return path;
  }
  /** If the PV was enlarged elsewhere, grows its file system with `follow` and then updates the PVC's status, unless `follow` returns false. */
  async #grow(claim: PersistentVolumeClaim, bound: PersistentVolume, follow: (bytes: number) => Promise<boolean>): Promise<void> {
    const [now, then] = [bound.spec.capacity, claim.status?.capacity].map((amounts) => wholeOf(amounts?.["storage"]));
    if (now === undefined || then === undefined || then === 0 || now <= then || !(await follow(now))) return;
    await this.#o.client
      .resource(RESOURCES.persistentVolumeClaims, claim.metadata.namespace)
      .patch(claim.metadata.name, "strategic", { status: resizedStatusPatch(bound.spec.capacity?.["storage"]) }, { subresource: "status" });
  }
}

/** A deleted ConfigMap or Secret keeps its files, and must not hold up a rotation. Only projected volumes have tokens of their own. */
const unlessUnrelated =
  (volume: Volume) =>
  (error: unknown): void => {
    if (volume.projected !== undefined || !(error instanceof ConfigError)) throw error;
  };

export interface VolumePart {
  readonly volume: string;
  readonly subPath: string;
  readonly container: string;
  /** The number of the container's mount. */
  readonly index: number;
  /** The container's own mounts appear on the machine. */
  readonly isShared: boolean;
}
interface Writing {
  readonly group: number | undefined;
  /** Never on a disk. */
  readonly isSecret: boolean;
}
/** A volume of a kind that its containers do not ask for. */
class WrongMode extends ConfigError {}
function checkMode(pod: Pod, name: string, mode: string): void {
  const containers = containersOf(pod);
  const isBlock = containers.some((c) => c.volumeDevices?.some((device) => device.name === name));
  const isFolder = containers.some((c) => c.volumeMounts?.some((mount) => mount.name === name));
  const wrong = mode === "Block" ? isFolder && "volumeMounts" : isBlock && "volumeDevices";
  if (wrong) throw new WrongMode(`volume ${name} has volumeMode ${mode}, but is specified in ${wrong}`);
}
/** In Kubernetes' words. */
const failureText = (name: string, error: Error): string =>
  error instanceof WrongMode
    ? `Unable to attach or mount volumes: unmounted volumes=[${name}], unattached volumes=[${name}], failed to process volumes=[${name}]: ${error.message}`
    : `MountVolume.${error instanceof MissingPath ? "NewMounter initialization" : "SetUp"} failed for volume "${name}" : ${error.message}`;

/** What its containers cannot write to, whatever their mounts say. */
export const isReadOnly = (volume: Volume): boolean =>
  isFilled(volume) || [volume.persistentVolumeClaim, volume.csi, volume.nfs].some((source) => source?.readOnly === true);
/** A pod may name one PVC in several volumes, which share its mount. */
const isOnlyRead = ({ spec: { volumes = [] } }: Pod, { persistentVolumeClaim: claim }: Volume): boolean =>
  claim !== undefined && volumes.every((other) => other.persistentVolumeClaim?.claimName !== claim.claimName || isReadOnly(other));
/** Kinds of volumes whose files come from the API. */
const FILLED = ["configMap", "secret", "projected", "downwardAPI"] as const;
/** What a container writes there would be lost when they are replaced. */
const isFilled = (volume: Volume): boolean => FILLED.some((kind) => volume[kind] !== undefined);
/** The fields of the downward API that users can change while the pod runs. */
const metadataText = ({ metadata: { labels, annotations } }: Pod): string => JSON.stringify([labels, annotations]);
