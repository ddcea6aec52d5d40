import { type PersistentVolume, RESOURCES } from "../../../kube/api/index.ts";
import type { ApiObject } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { writeFinalizers } from "./finalizers.ts";
import { CLASS_FINALIZER, plan, VOLUME_FINALIZER } from "./plan.ts";

/** Volumes stay as long as they are bound. */
export const volumeProtectionRow: ControllerDefinition = {
  name: "persistentvolume-protection",
  account: "pv-protection-controller",
  workers: 1,
  reads: [RESOURCES.persistentVolumes],
  create: protectVolumes,
};

/** Classes of volume attributes stay as long as a claim or a volume names them. */
export const classProtectionRow: ControllerDefinition = {
  name: "volumeattributesclass-protection",
  account: "volumeattributesclass-protection-controller",
  workers: 1,
  reads: [RESOURCES.volumeAttributesClasses, RESOURCES.persistentVolumeClaims, RESOURCES.persistentVolumes],
  create: protectClasses,
};

/** A claim names the class that it wants, the one that it has, and the one that it changes to. */
type NamesClass = ApiObject & {
  readonly spec?: { readonly volumeAttributesClassName?: string };
  readonly status?: {
    readonly currentVolumeAttributesClassName?: string;
    readonly modifyVolumeStatus?: { readonly targetVolumeAttributesClassName?: string };
  };
};
const classesOf = ({ spec, status }: NamesClass): readonly string[] =>
  [
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ].filter((name) => name !== undefined);

function protectClasses({ informers, client }: ControllerContext): RunningController {
  const classes = informers.of<ApiObject>(RESOURCES.volumeAttributesClasses);
  const users = [RESOURCES.persistentVolumeClaims, RESOURCES.persistentVolumes].map((of) => informers.of<NamesClass>(of));
  return {
    watches: [
      watching(classes, ({ metadata }, { kind }) => (kind === "delete" ? undefined : [metadata.name])),
      // What is named no more may be free to go.
      ...users.map((informer) => watching(informer, (_, { old }) => (old === undefined ? undefined : classesOf(old)))),
    ],
    reconcile: async (name) => {
      const found = classes.lister.get(name);
      if (found === undefined) return undefined;
      const isUsed = (): boolean => users.some((informer) => informer.lister.list().some((user) => classesOf(user).includes(name)));
      await writeFinalizers(client, RESOURCES.volumeAttributesClasses, found, plan(found, CLASS_FINALIZER, isUsed));
      return undefined;
    },
  };
}

function protectVolumes({ informers, client }: ControllerContext): RunningController {
  const volumes = informers.of<PersistentVolume>(RESOURCES.persistentVolumes);
  return {
    watches: [watching(volumes, (volume, { kind }) => (kind === "delete" ? undefined : [volume.metadata.name]))],
    reconcile: async (key) => {
      const volume = volumes.lister.get(key);
      if (volume === undefined) return undefined;
      const isBound = (): boolean => volume.status?.phase === "Bound";
      await writeFinalizers(client, RESOURCES.persistentVolumes, volume, plan(volume, VOLUME_FINALIZER, isBound));
      return undefined;
    },
  };
}
