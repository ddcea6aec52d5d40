import { useEffect, useState } from "preact/hooks";
import { encodeJson, parseJson } from "../../../lib/base/json/index.ts";
import { type Kind, kinds, pathOf } from "../parts/kinds.ts";
import { type Change, followList, type Listed, type LiveOptions } from "../parts/live.ts";
import { failedRead, known, LOADING, type Read } from "../parts/read.ts";
import { type KubeObject, type Pod, podsOf } from "./object.ts";

interface PodList extends Listed {
  readonly items?: readonly Pod[];
}

/** The pods that an object is or stands for, live. */
export function usePods(kind: Kind, object: KubeObject): Read<readonly Pod[]> {
  const [pods, set] = useState<Read<readonly Pod[]>>(LOADING);
  const selection = encodeJson(podsOf(kind, object));
  const { namespace = "" } = object.metadata;
  useEffect(() => {
    const podKind = kinds.value.find(({ id }) => id === "pods");
    if (podKind === undefined || selection === undefined) return;
    const byName = new Map<string, Pod>();
    const show = (): void => set(known([...byName.values()].sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))));
    return followList<PodList, Pod>(pathOf(podKind, namespace), parseJson(selection) as LiveOptions, {
      listed: ({ items = [] }, { isFirst }) => {
        if (isFirst) byName.clear();
        for (const pod of items) byName.set(pod.metadata.name, pod);
        show();
      },
      changed: (changes: readonly Change<Pod>[]) => {
        for (const { type, object: pod } of changes)
          type === "DELETED" ? byName.delete(pod.metadata.name) : byName.set(pod.metadata.name, pod);
        show();
      },
      failed: (error) => set((old) => failedRead(error, old)),
    });
  }, [selection, namespace]);
  return pods;
}
