import type { Container, EphemeralContainer, Pod } from "../../../kube/api/index.ts";

/** Those of a pod's own, in the order in which they start. */
export const containersOf = ({ spec }: Pod): readonly Container[] => [...(spec.initContainers ?? []), ...spec.containers];
/** With those that were added to debug the others. */
export const allContainersOf = (pod: Pod): readonly (Container | EphemeralContainer)[] => [
  ...containersOf(pod),
  ...(pod.spec.ephemeralContainers ?? []),
];
/** How a kubelet names a pod in its messages. */
export const podText = ({ metadata }: Pod): string => `${metadata.name}_${metadata.namespace}(${metadata.uid})`;

/** Source: the priority from which Kubernetes calls pods critical for a system. */
const CRITICAL_PRIORITY = 2_000_000_000;
/** Pods from a node's own files count too, whatever their priority is. */
export const isCritical = ({ spec, metadata: { annotations = {} } }: Pod): boolean =>
  (spec.priority ?? 0) >= CRITICAL_PRIORITY ||
  "kubernetes.io/config.mirror" in annotations ||
  ["file", "http"].includes(annotations["kubernetes.io/config.source"] ?? "");
