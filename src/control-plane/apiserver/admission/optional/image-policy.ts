import { encodeJson, type JsonObject, type KubeObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { listOf, podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../types.ts";
import { ANSWERS_MAX } from "./limits.ts";

export interface ImagePolicySettings {
  /** How long answers hold; 0: for their question only. */
  readonly allowedMs: number;
  readonly refusedMs: number;
  readonly retryMs: number;
  /** Where the server gives no answer. */
  readonly allowsWithoutAnswer: boolean;
}
/** Returns the status of the reviewed ImageReview. Rejects if there is none. */
export type AsksImages = (review: JsonObject, isWanted: () => boolean) => Promise<JsonObject>;

const GROUP = ".image-policy.k8s.io/";
const AUDIT = "imagepolicywebhook.image-policy.k8s.io/";
const FAILED_OPEN = "alpha.image-policy.k8s.io/failed-open";

/** Asks a server whether a pod may use its images. */
export function imagePolicy(ask: AsksImages, settings: ImagePolicySettings, monotonicMs: () => number): AdmissionPlugin {
  const answers = new Map<string, { readonly status: JsonObject; readonly untilMs: number }>();
  const answerTo = async (spec: JsonObject, isWanted: () => boolean): Promise<JsonObject> => {
    const key = encodeJson(spec);
    const known = answers.get(key);
    if (known !== undefined && known.untilMs > monotonicMs()) return known.status;
    const status = await ask({ apiVersion: "imagepolicy.k8s.io/v1alpha1", kind: "ImageReview", spec }, isWanted);
    answers.delete(key);
    answers.set(key, { status, untilMs: monotonicMs() + (status["allowed"] === true ? settings.allowedMs : settings.refusedMs) });
    const [oldest] = answers.keys();
    if (answers.size > ANSWERS_MAX && oldest !== undefined) answers.delete(oldest);
    return status;
  };
  return {
    name: "ImagePolicyWebhook",
    concerns: matchResources(["/pods"], { operations: ["CREATE", "UPDATE"], subresources: ["", "ephemeralcontainers"] }),
    validate: async (request) => {
      let status: JsonObject;
      try {
        status = await answerTo(reviewed(request), () => request.work?.hasEnded !== true);
      } catch (error) {
        request.work?.check();
        if (!settings.allowsWithoutAnswer) throw refuse(request, (error as Error).message);
        request.annotate?.(`${AUDIT}failed-open`, "true");
        const { metadata } = request.object as KubeObject;
        metadata.annotations = { ...metadata.annotations, [FAILED_OPEN]: "true" };
        return;
      }
      for (const [key, value] of Object.entries((status["auditAnnotations"] ?? {}) as JsonObject))
        request.annotate?.(`${AUDIT}${key}`, String(value));
      if (status["allowed"] === true) return;
      const reason = String(status["reason"] ?? "");
      throw refuse(
        request,
        reason === ""
          ? "one or more images rejected by webhook backend"
          : `image policy webhook backend denied one or more images: ${reason}`,
      );
    },
  };
}
function reviewed({ object, subresource, namespace }: AdmissionRequest): JsonObject {
  const pod = object as KubeObject;
  const lists = subresource === "" ? ["containers", "initContainers"] : ["ephemeralContainers"];
  const containers = lists.flatMap((list) => listOf(podSpec(pod), list).map(({ image }) => ({ image: image ?? "" })));
  const annotations = Object.entries(pod.metadata.annotations ?? {}).filter(([key]) => key.includes(GROUP));
  return { containers, annotations: Object.fromEntries(annotations), namespace } as JsonObject;
}
