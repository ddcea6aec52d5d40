import { describe, expect, test } from "vitest";
import { HPA_V1_CONVERSION } from "../../../../src/control-plane/apiserver/resources/conversions.ts";
import type { JsonObject, KubeObject } from "../../../../src/kube/meta/index.ts";

const METRICS = "autoscaling.alpha.kubernetes.io/metrics";
const BEHAVIOR = "autoscaling.alpha.kubernetes.io/behavior";
const described = { kind: "Service", name: "web", apiVersion: "v1" };
const selector = { matchLabels: { a: "b" } };

/** A metric as v2 has it, and as Kubernetes writes it into the annotation of v1. */
const CASES = [
  {
    name: "memory by utilization",
    v2: { type: "Resource", resource: { name: "memory", target: { type: "Utilization", averageUtilization: 60 } } },
    v1: { type: "Resource", resource: { name: "memory", targetAverageUtilization: 60 } },
  },
  {
    name: "a container's memory by amount",
    v2: {
      type: "ContainerResource",
      containerResource: { name: "memory", container: "c", target: { type: "AverageValue", averageValue: "1Gi" } },
    },
    v1: { type: "ContainerResource", containerResource: { name: "memory", targetAverageValue: "1Gi", container: "c" } },
  },
  {
    name: "of pods",
    v2: { type: "Pods", pods: { metric: { name: "m", selector }, target: { type: "AverageValue", averageValue: "5" } } },
    v1: { type: "Pods", pods: { metricName: "m", selector, targetAverageValue: "5" } },
  },
  {
    name: "of an object",
    v2: { type: "Object", object: { describedObject: described, metric: { name: "m" }, target: { type: "Value", value: "5" } } },
    v1: { type: "Object", object: { target: described, metricName: "m", targetValue: "5" } },
  },
  {
    name: "of an object, by average",
    v2: {
      type: "Object",
      object: { describedObject: described, metric: { name: "m" }, target: { type: "AverageValue", averageValue: "5" } },
    },
    v1: { type: "Object", object: { target: described, metricName: "m", targetValue: "0", averageValue: "5" } },
  },
  {
    name: "from outside",
    v2: { type: "External", external: { metric: { name: "m", selector }, target: { type: "Value", value: "5" } } },
    v1: { type: "External", external: { metricName: "m", metricSelector: selector, targetValue: "5" } },
  },
] as const;

const scaler = (apiVersion: string, spec: JsonObject, annotations: Record<string, string> = {}): KubeObject =>
  ({ apiVersion, kind: "HorizontalPodAutoscaler", metadata: { name: "h", annotations }, spec, status: {} }) as unknown as KubeObject;
const only = (objects: unknown): KubeObject => (objects as KubeObject[])[0] as KubeObject;

describe.each(CASES)("a metric $name", ({ v2, v1 }) => {
  test("is written as Kubernetes writes it", () => {
    const shown = only(HPA_V1_CONVERSION.fromStored([scaler("autoscaling/v2", { metrics: [v2] as never })]));
    expect(JSON.parse(shown.metadata.annotations?.[METRICS] ?? "")).toEqual([v1]);
  });
  test("is read from that, and from what earlier releases wrote", () => {
    for (const written of [v1, v2]) {
      const annotations = { [METRICS]: JSON.stringify([written]) };
      const stored = only(HPA_V1_CONVERSION.toStored([scaler("autoscaling/v1", {}, annotations)]));
      expect(stored["spec"]).toMatchObject({ metrics: [v2] });
    }
  });
});

test("behavior has Go's names, and is read in any case", () => {
  const behavior = { scaleDown: { stabilizationWindowSeconds: 5, policies: [{ type: "Pods", value: 1, periodSeconds: 60 }] } };
  const shown = only(HPA_V1_CONVERSION.fromStored([scaler("autoscaling/v2", { behavior, metrics: [] })]));
  const text = shown.metadata.annotations?.[BEHAVIOR] ?? "";
  expect(JSON.parse(text)).toEqual({
    ScaleUp: null,
    ScaleDown: {
      StabilizationWindowSeconds: 5,
      SelectPolicy: null,
      Policies: [{ Type: "Pods", Value: 1, PeriodSeconds: 60 }],
      Tolerance: null,
    },
  });
  for (const written of [text, JSON.stringify(behavior)])
    expect(only(HPA_V1_CONVERSION.toStored([scaler("autoscaling/v1", {}, { [BEHAVIOR]: written })]))["spec"]).toMatchObject({ behavior });
});
