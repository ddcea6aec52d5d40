import { type ConditionResult, falseCondition, trueCondition } from "./conditions.ts";
import type { Gateway } from "./types.ts";

// A Gateway is exposed either on the addresses of the node's machine ("machine"), or only at a cluster IP ("internal").
// An annotation requests the exposure, and a status condition reports the one in effect.

const ANNOTATION = "trimast.dev/exposure";
const CONDITION = "trimast.dev/Internal";

/** The exposure that a Gateway's annotation declares. */
export type Exposure = "internal" | "machine" | "undeclared" | "invalid";

export function readRequestedExposure({ metadata }: Gateway): Exposure {
  const value = metadata.annotations?.[ANNOTATION];
  if (value === undefined) return "undeclared";
  return value === "internal" || value === "machine" ? value : "invalid";
}
export const INVALID_EXPOSURE = `the annotation ${ANNOTATION} must be "internal" or "machine"`;

/** Returns the exposure that the Gateway's status reports. Unlike an annotation, the status survives `kubectl replace`. */
export function readReportedExposure({ status }: Gateway): "internal" | "machine" | undefined {
  const condition = status?.conditions?.find(({ type }) => type === CONDITION);
  if (condition === undefined) return undefined;
  return condition.status === "True" ? "internal" : "machine";
}

/** Builds the condition that reports whether a Gateway has only a cluster IP, and why. */
export function buildInternalCondition(gateway: Gateway, isInternal: boolean): ConditionResult {
  if (!isInternal) return falseCondition(CONDITION, "OnMachine", "it listens on all addresses of the machine");
  switch (readRequestedExposure(gateway)) {
    case "internal":
      return trueCondition(CONDITION, "Declared", `it has only a cluster IP, as the annotation ${ANNOTATION} asks`);
    case "invalid":
      return trueCondition(CONDITION, "InvalidAnnotation", INVALID_EXPOSURE);
    case "machine":
      return trueCondition(
        CONDITION,
        "PortTaken",
        "it has only a cluster IP, because an Ingress or an older Gateway already uses its port and host on the machine",
      );
    // A Gateway without the annotation becomes internal if its port and host are taken, and then stays internal.
    case "undeclared":
      return trueCondition(
        CONDITION,
        "Kept",
        `it keeps its existing cluster IP: to move it to the machine, annotate it with ${ANNOTATION}=machine`,
      );
  }
}
