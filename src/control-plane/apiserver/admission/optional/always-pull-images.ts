import { encodeJson, type JsonObject, type KubeObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { listOf, podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../types.ts";

const LISTS = ["initContainers", "containers", "ephemeralContainers"] as const;
interface Pulled {
  readonly at: string;
  readonly holder: JsonObject;
  readonly field: string;
}
/** Everywhere in a pod that an image is pulled for, with the field that says when. */
function pulledBy(pod: KubeObject): readonly Pulled[] {
  const spec = podSpec(pod);
  const containers = LISTS.flatMap((list) =>
    listOf(spec, list).map((holder, i): Pulled => ({ at: `spec.${list}[${i}].imagePullPolicy`, holder, field: "imagePullPolicy" })),
  );
  const volumes = listOf(spec, "volumes").flatMap((volume, i): readonly Pulled[] =>
    volume["image"] === undefined
      ? []
      : [{ at: `spec.volumes[${i}].image.pullPolicy`, holder: volume["image"] as JsonObject, field: "pullPolicy" }],
  );
  return [...containers, ...volumes];
}
const imagesOf = (pod: KubeObject): readonly unknown[] => LISTS.flatMap((list) => listOf(podSpec(pod), list).map(({ image }) => image));
/** Updates matter if they bring another image. */
function podOf({ operation, object, old }: AdmissionRequest): KubeObject | undefined {
  if (object === undefined || operation !== "UPDATE" || old === undefined) return object;
  const before = new Set(imagesOf(old));
  return imagesOf(object).every((image) => before.has(image)) ? undefined : object;
}

/** Has each node ask the registry, so that a pod uses no private image that another one left on its node. */
export const alwaysPullImages: AdmissionPlugin = {
  name: "AlwaysPullImages",
  concerns: matchResources(["/pods"], { operations: ["CREATE", "UPDATE"] }),
  admit: (request) => {
    const pod = podOf(request);
    if (pod !== undefined) for (const { holder, field } of pulledBy(pod)) holder[field] = "Always";
  },
  validate: (request) => {
    const pod = podOf(request);
    const wrong = (pod === undefined ? [] : pulledBy(pod)).filter(({ holder, field }) => holder[field] !== "Always");
    const texts = wrong.map(
      ({ at, holder, field }) => `${at}: Unsupported value: ${encodeJson(holder[field] ?? "")}: supported values: "Always"`,
    );
    if (texts.length > 0) throw refuse(request, texts.length === 1 ? (texts[0] as string) : `[${texts.join(", ")}]`);
  },
};
