import { type MountInit, MountPropagation, type Mount as ProtoMount } from "../../../lib/wire/gen/cri-runtime.ts";
import type { Mount, Namespaces } from "../api/index.ts";

const { PROPAGATION_PRIVATE, PROPAGATION_HOST_TO_CONTAINER, PROPAGATION_BIDIRECTIONAL } = MountPropagation;
const PROPAGATIONS = {
  private: PROPAGATION_PRIVATE,
  hostToContainer: PROPAGATION_HOST_TO_CONTAINER,
  bidirectional: PROPAGATION_BIDIRECTIONAL,
} as const;
const NAMES: readonly Mount["propagation"][] = ["private", "hostToContainer", "bidirectional"];

/** `users`: those of the pod, to which owners are mapped. */
export const toMount = (mount: Mount, users?: Namespaces["users"]): MountInit => ({
  hostPath: mount.hostPath,
  containerPath: mount.containerPath,
  ...(mount.isIdMapped && users !== undefined ? { uidMappings: users.uids, gidMappings: users.gids } : {}),
  readonly: mount.isReadOnly,
  recursiveReadOnly: mount.isReadOnlyBelow,
  selinuxRelabel: mount.isLabelled,
  propagation: PROPAGATIONS[mount.propagation],
  ...(mount.image === undefined ? {} : { image: { image: mount.image.ref }, imageSubPath: mount.image.subPath }),
});

export const mountOf = (mount: ProtoMount): Mount => ({
  hostPath: mount.hostPath,
  containerPath: mount.containerPath,
  isReadOnly: mount.readonly,
  ...(mount.recursiveReadOnly ? { isReadOnlyBelow: true } : {}),
  ...(mount.selinuxRelabel ? { isLabelled: true } : {}),
  ...(mount.uidMappings.length + mount.gidMappings.length > 0 ? { isIdMapped: true } : {}),
  propagation: NAMES[mount.propagation] ?? "private",
  ...(mount.image?.image ? { image: { ref: mount.image.image, subPath: mount.imageSubPath } } : {}),
});
