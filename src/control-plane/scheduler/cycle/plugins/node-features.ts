import type { Node } from "../../../../kube/api/index.ts";
import { NODE_FEATURES } from "../../../../kube/meta/index.ts";
import type { CyclePlugin, Rejection } from "../types.ts";

const LACKS: Rejection = {
  plugin: "NodeDeclaredFeatures",
  canPreempt: false,
  reasons: ["node(s) didn't match Pod's required features"],
};
/** A pod with a rule that restarts all its containers goes to nodes that declare the feature. */
export const nodeDeclaredFeatures: CyclePlugin = {
  name: "NodeDeclaredFeatures",
  startFilter: ({ spec }) => {
    const containers = [...(spec.initContainers ?? []), ...(spec.containers ?? [])];
    if (!containers.some((c) => c.restartPolicyRules?.some(({ action }) => action === "RestartAllContainers"))) return undefined;
    const declares = (node: Node | undefined): boolean => node?.status?.declaredFeatures?.includes(NODE_FEATURES.restartsAll) === true;
    return { filter: ({ object }) => (declares(object as Node | undefined) ? undefined : LACKS) };
  },
};
