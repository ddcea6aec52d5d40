import type { CSIPersistentVolumeSource, NodeSelectorTerm, PersistentVolume, PersistentVolumeSpec, Volume } from "../../api/index.ts";
import { type CloudField, FIELDS, MANY_ZONES, TRANSLATIONS, volumeInPod, volumeOfDriver } from "./translate.ts";

const ROWS = FIELDS.map((field) => TRANSLATIONS[field]);
const BY_PLUGIN = new Map(ROWS.map((row) => [row.plugin, row]));
type Source = Pick<PersistentVolumeSpec | Volume, CloudField>;
const rowOf = (source: Source) => {
  const field = FIELDS.find((name) => source[name] !== undefined);
  return field && TRANSLATIONS[field];
};

/** The driver behind a StorageClass's provisioner. */
export const driverOf = (provisioner: string): string => BY_PLUGIN.get(provisioner)?.driver ?? provisioner;
/** The same; undefined: a node may have any number of its volumes. */
export const limitedDriverOf = (provisioner: string): string | undefined =>
  BY_PLUGIN.get(provisioner)?.isUnlimited ? undefined : driverOf(provisioner);

type Limited = CSIPersistentVolumeSource | undefined;
/** The driver's volume if it counts towards the driver's limit on a node. */
export const limitedVolume = (volume: PersistentVolume): Limited =>
  rowOf(volume.spec)?.isUnlimited ? undefined : volumeOfDriver(volume).spec.csi;
/** Likewise for a volume that a pod names without a claim. The scheduler's type of it is wider. */
export const limitedInPod = (volume: object): Limited =>
  rowOf(volume as Volume)?.isUnlimited ? undefined : volumeInPod(volume as Volume, "")?.csi;

/** Annotation of a CSINode: the plugins whose volumes a driver mounts there, separated by commas. */
export const MIGRATED_PLUGINS = "storage.alpha.kubernetes.io/migrated-plugins";
const [ZONE, REGION] = ["topology.kubernetes.io/zone", "topology.kubernetes.io/region"];
const [OLD_ZONE, OLD_REGION] = ["failure-domain.beta.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/region"];

/**
 * Where a volume can be reached from, on a node with these migrated plugins: drivers have labels of their own for zones. Undefined: from
 * everywhere. Source: csi-translation-lib's translateTopologyFromInTreeToCSI.
 */
export function reachableFrom({ metadata, spec }: PersistentVolume, migratedPlugins: string): readonly NodeSelectorTerm[] | undefined {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms;
  const { plugin = "", zoneLabel } = rowOf(spec) ?? {};
  if (zoneLabel === undefined || !migratedPlugins.split(",").includes(plugin)) return terms;
  const { labels = {} } = metadata;
  const names = (key: string): boolean => terms?.some((term) => term.matchExpressions?.some((one) => one.key === key)) ?? false;
  const isOld = !names(ZONE) && (names(OLD_ZONE) || (labels[ZONE] === undefined && labels[OLD_ZONE] !== undefined));
  const zone = isOld ? OLD_ZONE : ZONE;
  const renamed = new Map([[zone, zoneLabel], ...(isOld ? [[OLD_REGION, REGION] as const] : [])]);
  const values = names(zone) ? [] : (labels[zone] ?? "").split(MANY_ZONES).filter((value) => value !== "");
  const added = values.length === 0 ? [] : [{ key: zoneLabel, operator: "In" as const, values }];
  if (terms === undefined && added.length === 0) return undefined;
  return (terms ?? [{}]).map(({ matchExpressions = [], ...rest }) => ({
    ...rest,
    matchExpressions: [...matchExpressions.map((one) => ({ ...one, key: renamed.get(one.key) ?? one.key })), ...added],
  }));
}
