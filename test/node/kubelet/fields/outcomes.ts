import { OWN_NAME } from "./watched-node.ts";

/** What becomes of a field that a pod sets. */
export type Outcome =
  /** A node does something else with the pod than with the one beside it, which lacks the field. */
  | { readonly kind: "seen"; readonly spec: object; readonly beside: object }
  /** The API or the node says why not. */
  | { readonly kind: "refused"; readonly spec: object; readonly why: string }
  /** Decided before a node sees the pod, with all that is in the field: by the sources in `by`. */
  | { readonly kind: "elsewhere"; readonly by: string }
  /** Needs time, a driver or a real container: the test in `by` has it. */
  | { readonly kind: "tested"; readonly by: string }
  /** Kubernetes does nothing with it on such a node either. */
  | { readonly kind: "as Kubernetes"; readonly why: string };
export type Outcomes = Readonly<Record<string, Outcome>>;

export const elsewhere = (by: string): Outcome => ({ kind: "elsewhere", by });
/** The API drops the field, because its feature gate is off. */
export const DROPPED = elsewhere("test/kube/schema/disabled-fields.test.ts");
export const tested = (by: string): Outcome => ({ kind: "tested", by });
export const ignored = (why: string): Outcome => ({ kind: "as Kubernetes", why });
export const refused = (spec: object, why: string): Outcome => ({ kind: "refused", spec, why });
export const pod = (spec: object, beside: object = {}): Outcome => ({ kind: "seen", spec, beside });

const withContainer = (container: object): object => ({ containers: [{ name: "c", image: "i", ...container }] });
export const container = (given: object, beside: object = {}): Outcome => pod(withContainer(given), withContainer(beside));

/** A pod whose image comes from a registry. */
export const pulled = (given: object, beside: object, more: object = {}): Outcome => {
  const image = `registry.example/${OWN_NAME}`;
  return pod({ ...withContainer({ image, ...given }), ...more }, withContainer({ image, ...beside }));
};

const withVolume = (source: object, mount: object = {}): object => ({
  volumes: [{ name: "v", ...source }],
  ...withContainer({ volumeMounts: [{ name: "v", mountPath: "/v", ...mount }] }),
});
export const volume = (source: object, beside: object = { emptyDir: {} }): Outcome => pod(withVolume(source), withVolume(beside));
export const mount = (given: object, source: object = { emptyDir: {} }): Outcome => pod(withVolume(source, given), withVolume(source));
export const noDriver = (source: object): Outcome => refused(withVolume(source), "this node has no driver for such volumes");
/** Such a volume is a CSI driver's today, which somebody has to install. */
export const translated = (source: object): Outcome => refused(withVolume(source), "not found in the list of registered CSI drivers");
export const refusedMount = (given: object, why: string): Outcome => refused(withVolume({ emptyDir: {} }, given), why);
