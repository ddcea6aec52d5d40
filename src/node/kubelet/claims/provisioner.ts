import { type PersistentVolume, type PersistentVolumeClaim, RESOURCES, type StorageClass } from "../../../kube/api/index.ts";
import {
  CoreEventRecorder,
  InformerFactory,
  isAlreadyExists,
  isConflict,
  isNotFound,
  pickContext,
  type RestClient,
  referenceTo,
  retryOnUnknownOutcome,
  runWorkers,
  WorkQueue,
} from "../../../kube/client/index.ts";
import type { Random } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import type { VolumeBackend } from "./backends.ts";
import { expandVolume, needsExpansion } from "./expansion.ts";
import {
  getSelectedNode,
  HOLLOW_CLASS,
  isHollowClass,
  isOwnClass,
  isReleased,
  STANDARD_CLASS,
  volumeFor,
  volumeNameOf,
} from "./objects.ts";

export interface ProvisionerOptions {
  /** May write volumes and storage classes, which nodes may not. */
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly backend: VolumeBackend;
  /** Whether the nodes are hollow. */
  readonly hollow: boolean;
}
export interface Provisioner {
  /** Call this when `backend` has gained or lost a node. */
  recheck(): void;
  stop(): Promise<void>;
}
const WORKERS = 4;
const RETRY_MS_MAX = 30_000;
/** The first failures are expected, because a restarting node misses the first attempts. */
const QUIET_TRIES = 10;

/**
 * Provisions volumes for PVCs whose pods run on these nodes, and grows and removes them with their PVCs. A cluster without a StorageClass
 * gets one.
 */
export async function startProvisioner(options: ProvisionerOptions): Promise<Provisioner> {
  const { client, clock, log, backend } = options;
  await retryOnUnknownOutcome(() => ensureClass(client, options.hollow));
  const informers = new InformerFactory(pickContext(options));
  const claims = informers.of<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims);
  const volumes = informers.of<PersistentVolume>(RESOURCES.persistentVolumes);
  const events = new CoreEventRecorder({ ...pickContext(options), component: "node-folder" });
  const queue = new WorkQueue({ clock, maxMs: RETRY_MS_MAX });
  const isWaiting = (claim: PersistentVolumeClaim): boolean => {
    const node = getSelectedNode(claim);
    return node !== undefined && backend.servesNode(node);
  };
  const noteClaim = (claim: PersistentVolumeClaim): void => {
    if (isWaiting(claim) || needsExpansion(claim)) queue.add(`claim ${claim.metadata.namespace}/${claim.metadata.name}`);
  };
  const noteVolume = (volume: PersistentVolume): void => {
    if (isReleased(volume) && backend.ownsVolume(volume)) queue.add(`volume ${volume.metadata.name}`);
  };
  claims.addHandlers({ add: noteClaim, update: (_old, claim) => noteClaim(claim), delete: () => {} });
  const noted = new Set<string>();
  const learnVolume = (volume: PersistentVolume): void => {
    noteVolume(volume);
    if (backend.ownsVolume(volume) && !noted.has(volume.metadata.name)) queue.add(`note ${volume.metadata.name}`);
  };
  volumes.addHandlers({
    add: learnVolume,
    update: (_old, volume) => noteVolume(volume),
    delete: ({ metadata }) => noted.delete(metadata.name),
  });
  informers.start();
  const work = async (key: string): Promise<void> => {
    const [kind, name = ""] = key.split(" ");
    const claim = kind === "claim" ? claims.lister.get(name) : undefined;
    const volume = kind === "claim" ? undefined : volumes.lister.get(name);
    if (claim !== undefined && isWaiting(claim)) await provision(options, claim, events);
    if (claim !== undefined && needsExpansion(claim))
      await expandVolume({ client, clock, backend, events }, claim).catch(unless(isNotFound));
    if (volume === undefined || !backend.ownsVolume(volume)) return;
    if (kind === "volume" && isReleased(volume)) await remove(options, volume);
    if (kind === "note") await backend.recordClaim(volume).then(() => noted.add(name));
  };
  const failed = (key: string, error: unknown, tries: number): void =>
    log[tries < QUIET_TRIES ? "debug" : "warn"]("cannot create, grow or delete a volume", { key, why: String(error) });
  const working = runWorkers(queue, WORKERS, work, failed);
  return {
    recheck: () => {
      for (const claim of claims.lister.list()) noteClaim(claim);
      for (const volume of volumes.lister.list()) learnVolume(volume);
    },
    stop: async () => {
      queue.stop();
      await Promise.all([working, informers.stop(), events.stop()]);
    },
  };
}

/** The class of hollow nodes makes room for one whose volumes are real: a class cannot be changed. */
async function ensureClass(client: RestClient, hollow: boolean): Promise<void> {
  const classes = client.resource<StorageClass>(RESOURCES.storageClasses);
  const { items } = await classes.listAll();
  const replaced = hollow ? undefined : items.find(isHollowClass);
  if (replaced !== undefined) {
    const { name, uid } = replaced.metadata;
    await classes.delete(name, { preconditions: { uid } }).catch(unless(isNotFound));
  } else if (items.length > 0) return allowGrowth(client, items.find(isOwnClass));
  const wanted = { ...(hollow ? HOLLOW_CLASS : STANDARD_CLASS), allowVolumeExpansion: replaced?.allowVolumeExpansion ?? true };
  await classes.create(wanted).catch(async (error: unknown) => {
    if (!isAlreadyExists(error)) throw error;
    // Hollow nodes that started at the same time created the class first.
    if (!hollow && replaced === undefined) await ensureClass(client, hollow);
  });
}
/** Releases before 0.4.0 omitted `allowVolumeExpansion`. An existing or concurrently written value is kept. */
async function allowGrowth(client: RestClient, own: StorageClass | undefined): Promise<void> {
  if (own === undefined || own.allowVolumeExpansion !== undefined) return;
  const { name, resourceVersion } = own.metadata;
  await client
    .resource(RESOURCES.storageClasses)
    .patch(name, "merge", { metadata: { resourceVersion }, allowVolumeExpansion: true })
    .catch(unless((error) => isConflict(error) || isNotFound(error)));
}
const unless =
  (expected: (error: unknown) => boolean) =>
  (error: unknown): void => {
    if (!expected(error)) throw error;
  };

async function provision({ client, backend }: ProvisionerOptions, claim: PersistentVolumeClaim, events: CoreEventRecorder): Promise<void> {
  const about = referenceTo({ ...claim, apiVersion: "v1", kind: "PersistentVolumeClaim" });
  const storageClass = await client.resource<StorageClass>(RESOURCES.storageClasses).get(claim.spec.storageClassName ?? "");
  const place = await backend.create(claim).catch((error: Error) => {
    events.event(about, "Warning", "ProvisioningFailed", error.message);
    throw error;
  });
  if ("impossible" in place) return events.event(about, "Warning", "ProvisioningFailed", place.impossible);
  const volumes = client.resource<PersistentVolume>(RESOURCES.persistentVolumes);
  await volumes.create(volumeFor(claim, storageClass, place)).catch(unless(isAlreadyExists));
  events.event(about, "Normal", "ProvisioningSucceeded", `Successfully provisioned volume ${volumeNameOf(claim)}`);
}

async function remove({ client, backend }: ProvisionerOptions, volume: PersistentVolume): Promise<void> {
  await backend.remove(volume);
  const { name, uid } = volume.metadata;
  await client.resource(RESOURCES.persistentVolumes).delete(name, { preconditions: { uid } }).catch(unless(isNotFound));
}
