import { createHash } from "node:crypto";
import type { Pod, Toleration } from "../../../kube/api/index.ts";
import { applyDefaults, decodeYaml, kindSchema } from "../../../kube/schema/index.ts";
import { type Bytes, textOf, utf8 } from "../../../lib/base/index.ts";
import { allContainersOf } from "../config/index.ts";

const KIND = { group: "", version: "v1", kind: "Pod" } as const;
export const STATIC = {
  hash: "kubernetes.io/config.hash",
  mirror: "kubernetes.io/config.mirror",
  seen: "kubernetes.io/config.seen",
  source: "kubernetes.io/config.source",
} as const;
const TOLERATION: Toleration = { operator: "Exists", effect: "NoExecute" };

/** A pod as a file of this node describes it. Its uid comes from the content: a changed file is another pod. Throws where it cannot run so. */
export function staticPod(content: Bytes, nodeName: string, now: string): Pod {
  const schema = kindSchema(KIND);
  if (schema === undefined) throw new Error("there is no kind Pod");
  const { object, problems } = decodeYaml(utf8(textOf(content)), schema, { fieldValidation: "strict" });
  if (problems[0] !== undefined) throw new Error(problems[0]);
  const pod = applyDefaults(schema, object, now) as unknown as Pod;
  if (!pod.metadata.name || (pod.spec?.containers ?? []).length === 0) throw new Error("a pod has a name and containers");
  const referenced = referenceIn(pod);
  if (referenced !== undefined) throw new Error(`a static pod cannot use ${referenced} of the API: it runs without one`);
  const uid = createHash("md5").update(nodeName).update(content).digest("hex");
  const annotations = { ...pod.metadata.annotations, [STATIC.hash]: uid, [STATIC.seen]: now, [STATIC.source]: "file" };
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      name: `${pod.metadata.name}-${nodeName}`,
      namespace: pod.metadata.namespace ?? "default",
      uid,
      annotations,
    },
    spec: { ...pod.spec, nodeName, tolerations: [...(pod.spec.tolerations ?? []), TOLERATION] },
    status: { phase: "Pending" },
  };
}

/** What of the API a pod refers to. */
function referenceIn(pod: Pod): string | undefined {
  const { spec } = pod;
  if (spec.serviceAccountName) return "a service account";
  const variables = allContainersOf(pod).flatMap(({ env = [], envFrom = [] }) => [...env.flatMap((e) => e.valueFrom ?? []), ...envFrom]);
  const isReference = (source: object): boolean =>
    ["secretKeyRef", "configMapKeyRef", "secretRef", "configMapRef"].some((field) => field in source);
  if (variables.some(isReference)) return "secrets and config maps";
  const volume = spec.volumes?.find((v) => v.secret ?? v.configMap ?? v.projected ?? v.persistentVolumeClaim ?? v.ephemeral);
  return volume && `what volume "${volume.name}" names`;
}
