import type { PersistentVolume, PersistentVolumeSpec, Pod, Volume } from "../../../kube/api/index.ts";
import { prepareEmptyDir } from "./empty-dir.ts";
import { mountDisk } from "./file-system.ts";
import { prepareHostPath } from "./host-path.ts";
import { checkThere, isDevice, localPath } from "./local.ts";
import { mountNfs } from "./nfs.ts";
import { giveToGroup } from "./ownership.ts";

/** Where and for what a volume is prepared. */
interface Site {
  readonly pod: Pod;
  /** A folder of the pod for this volume. */
  readonly folder: string;
  /** Undefined: the volume is the pod's own. */
  readonly bound?: PersistentVolume;
  /** Where the volumes are that were made on this machine, if any are. */
  readonly claims?: string | undefined;
  /** The pod may not write to the volume. */
  readonly isReadOnly?: boolean;
  /** A running pod already uses the volume, and could lose access if its group were changed. */
  readonly isInUse?: boolean;
}
type Sources = Pick<Volume, "configMap" | "downwardAPI" | "emptyDir" | "hostPath" | "nfs" | "projected" | "secret"> &
  Pick<PersistentVolumeSpec, "local">;

interface Kind<Source> {
  /** Kubernetes' name for what makes such volumes. */
  readonly plugin: string;
  /** Returns where the volume is on the node. Missing: its files come from the API. */
  readonly prepare?: (source: Source, site: Site) => Promise<string>;
  /** Files of the machine or of a server, which keep their SELinux labels. */
  readonly keepsLabels?: true;
  /** Data of people: no start may replace it by an empty folder, so it is looked for before each. */
  readonly isData?: true;
}

/** The kinds of volumes that a node makes without a driver, by the field that asks for one. A new kind is a row. */
const KINDS: { readonly [Field in keyof Required<Sources>]: Kind<NonNullable<Sources[Field]>> } = {
  configMap: { plugin: "configmap" },
  downwardAPI: { plugin: "downward-api" },
  emptyDir: {
    plugin: "empty-dir",
    prepare: async (emptyDir, { folder, pod }) => {
      await prepareEmptyDir(folder, pod, emptyDir);
      return folder;
    },
  },
  hostPath: { plugin: "host-path", keepsLabels: true, prepare: prepareHostPath },
  local: {
    plugin: "local-volume",
    isData: true,
    prepare: async ({ path: named, fsType }, { pod, bound, claims, folder, isReadOnly = false, isInUse = false }) => {
      const path = bound === undefined ? named : localPath(bound, claims);
      await checkThere(path);
      const isDisk = await isDevice(path);
      if (isDisk) await mountDisk({ device: path, folder }, { fsType, isReadOnly, flags: bound?.spec.mountOptions ?? [] });
      if (!isReadOnly && !isInUse) await giveToGroup(isDisk ? folder : path, pod);
      return isDisk ? folder : path;
    },
  },
  nfs: {
    plugin: "nfs",
    keepsLabels: true,
    prepare: (nfs, { folder, bound, isReadOnly }) =>
      mountNfs(folder, isReadOnly ? { ...nfs, readOnly: true } : nfs, bound?.spec.mountOptions),
  },
  projected: { plugin: "projected" },
  secret: { plugin: "secret" },
};
type Field = keyof typeof KINDS;
const FIELDS = Object.keys(KINDS) as readonly Field[];

interface Source extends Partial<Readonly<Record<Field, unknown>>> {
  readonly csi?: { readonly driver: string } | undefined;
}
const kindOf = (source: Source): Kind<never> | undefined => {
  const field = FIELDS.find((name) => source[name] !== undefined);
  return field && KINDS[field];
};

/** The plugin's name for a pod's volume or a persistent one. "N/A": a claim that has not been read yet. Source: the kubelet. */
export function pluginOf(source: Source): string {
  if (source.csi !== undefined) return `kubernetes.io/csi:${source.csi.driver}`;
  const kind = kindOf(source);
  return kind === undefined ? "N/A" : `kubernetes.io/${kind.plugin}`;
}

/** Whether the files of such a plugin's volumes keep their SELinux labels. */
export const keepsLabels = (plugin: string): boolean =>
  Object.values(KINDS).some((kind) => kind.keepsLabels === true && `kubernetes.io/${kind.plugin}` === plugin);

interface Prepared {
  readonly path: string;
  readonly isData: boolean;
}
/** Undefined: the volume is of another kind. `folderOf`: a folder of the pod for this volume, by its plugin's name. */
export async function prepareKind(
  source: Source,
  { folderOf, ...site }: Omit<Site, "folder"> & { readonly folderOf: (plugin: string) => string },
): Promise<Prepared | undefined> {
  const field = FIELDS.find((name) => source[name] !== undefined);
  const kind = kindOf(source);
  if (field === undefined || kind?.prepare === undefined) return undefined;
  const path = await kind.prepare(source[field] as never, { ...site, folder: folderOf(kind.plugin) });
  return { path, isData: kind.isData === true };
}
