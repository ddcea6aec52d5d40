// json.test.ts must report exactly the lines that end with advice.
import type { Pod } from "../../src/kube/api/index.ts";
import type { Json } from "../../src/kube/meta/index.ts";

export const sample = (pod: Pod, value: Json, text: string): unknown[] => [
  JSON.stringify(text),
  JSON.stringify(pod.metadata.labels),
  JSON.parse(text) as string[],
  JSON.stringify(value), // use encodeJson
  JSON.stringify([text, { tolerations: pod.spec.tolerations }]), // use encodeJson
  JSON.parse(text) as Json, // use parseJson
  JSON.parse(text) as { items: Pod[] }, // use parseJson
];
