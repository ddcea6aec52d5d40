import type { Pod } from "../../../kube/api/index.ts";
import type { Container, ContainerStatus, Labels } from "../../cri/api/index.ts";

/** What the runtime keeps for the kubelet: after a restart it is all that there is. The first four names are those that other tools read. */
export const LABELS = {
  podName: "io.kubernetes.pod.name",
  podNamespace: "io.kubernetes.pod.namespace",
  podUid: "io.kubernetes.pod.uid",
  container: "io.kubernetes.container.name",
  node: "trimast.dev/node",
} as const;
const RESTARTS = "io.kubernetes.container.restartCount";
const CRASHES = "trimast.dev/crashes";
const WITH_ALL = "trimast.dev/restarted-with-all";
const KNOWN_ALL = "trimast.dev/known-restart-of-all";
const IMAGE = "trimast.dev/image";

export const podLabels = ({ metadata }: Pod, nodeName: string): Labels => ({
  [LABELS.podName]: metadata.name,
  [LABELS.podNamespace]: metadata.namespace ?? "",
  [LABELS.podUid]: metadata.uid,
  [LABELS.node]: nodeName,
});

export interface RunNotes {
  readonly attempt: number;
  readonly crashes: number;
  readonly image: string;
  readonly isWithAll: boolean;
  readonly knownAllMs: number | undefined;
}
export const runAnnotations = ({ attempt, crashes, image, isWithAll, knownAllMs }: RunNotes): Labels => ({
  [RESTARTS]: String(attempt),
  [CRASHES]: String(crashes),
  [IMAGE]: image,
  ...(isWithAll ? { [WITH_ALL]: "true" } : {}),
  ...(knownAllMs === undefined ? {} : { [KNOWN_ALL]: String(knownAllMs) }),
});
export const notesOf = ({ annotations }: Container | ContainerStatus): RunNotes => ({
  attempt: Number(annotations[RESTARTS] ?? 0),
  crashes: Number(annotations[CRASHES] ?? 0),
  image: annotations[IMAGE] ?? "",
  isWithAll: annotations[WITH_ALL] === "true",
  knownAllMs: annotations[KNOWN_ALL] === undefined ? undefined : Number(annotations[KNOWN_ALL]),
});
