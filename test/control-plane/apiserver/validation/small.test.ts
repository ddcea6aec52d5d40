import { describe, expect, test } from "vitest";
import { kindOf } from "./kit.ts";

describe("leases", () => {
  const leases = kindOf("coordination.k8s.io", "Lease");
  test("a lease lasts, and changes hands forwards", () => {
    expect(leases.created({ spec: { leaseDurationSeconds: 0, leaseTransitions: -1 } })).toEqual([
      "spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0",
      "spec.leaseTransitions: Invalid value: -1: must be greater than or equal to 0",
    ]);
  });
  test("a finalizer needs no domain", () => {
    expect(leases.created({ metadata: { name: "x", namespace: "n", finalizers: ["mine"] } })).toEqual([]);
  });
});

describe("priority classes", () => {
  const classes = kindOf("scheduling.k8s.io", "PriorityClass");
  const of = (name: string, more: object) => ({ metadata: { name }, ...more });
  const reserved = "metadata.name: Forbidden: priority class names with 'system-' prefix are reserved for system use only. error: ";
  const cases = [
    { name: "users have a billion", body: of("x", { value: 1_000_000_000 }), told: [] },
    {
      name: "and not one more",
      body: of("x", { value: 1_000_000_001 }),
      told: ["value: Forbidden: maximum allowed value of a user defined priority is 1000000000"],
    },
    { name: "the system's are as they are", body: of("system-node-critical", { value: 2_000_001_000 }), told: [] },
    {
      name: "and nothing else",
      body: of("system-node-critical", { value: 1 }),
      told: [`${reserved}value of system-node-critical PriorityClass must be 2000001000`],
    },
    { name: "nobody adds to them", body: of("system-x", { value: 1 }), told: [`${reserved}system-x is not a known system priority class`] },
  ];
  test.each(cases)("$name", ({ body, told }) => expect(classes.created(body)).toEqual(told));
  test("a value and a policy stay", () => {
    expect(classes.updated(of("x", { value: 2, preemptionPolicy: "Never" }), of("x", { value: 1 }))).toEqual([
      "value: Forbidden: may not be changed in an update.",
      'preemptionPolicy: Invalid value: "Never": field is immutable',
    ]);
  });
});

describe("runtime classes", () => {
  const classes = kindOf("node.k8s.io", "RuntimeClass");
  const of = (more: object) => ({ metadata: { name: "x", resourceVersion: "1" }, handler: "kata", ...more });
  test("overhead is checked as a container's limits", () => {
    expect(classes.created(of({ overhead: { podFixed: { cpu: "-1" } } }))).toEqual([
      'overhead.limits[cpu]: Invalid value: "-1": must be greater than or equal to 0',
    ]);
  });
  test("a toleration is there once", () => {
    const toleration = { key: "a", operator: "Exists", effect: "NoSchedule" };
    expect(classes.created(of({ scheduling: { tolerations: [toleration, toleration] } }))).toEqual([
      'scheduling.tolerations[1]: Duplicate value: {"Key":"a","Operator":"Exists","Value":"","Effect":"NoSchedule","TolerationSeconds":null}',
    ]);
  });
  test("the handler stays", () => {
    expect(classes.updated(of({ handler: "runc" }), of({}))).toEqual(['handler: Invalid value: "runc": field is immutable']);
  });
});

describe("texts that show a value", () => {
  test("taints in the order of their fields", () => {
    const taint = { key: "t", value: "v", effect: "NoSchedule" };
    expect(kindOf("", "Node").created({ metadata: { name: "x" }, spec: { taints: [taint, taint] } })).toEqual([
      'metadata.taints[1]: Duplicate value: {"Key":"t","Value":"v","Effect":"NoSchedule","TimeAdded":null}: taints must be unique by key and effect pair',
    ]);
  });
  test("a time zone that leads out of its database", () => {
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
    const spec = { schedule: "@daily", timeZone: "a..b", jobTemplate: { spec: { template } } };
    expect(kindOf("batch", "CronJob").created({ spec })).toEqual(['spec.timeZone: Invalid value: "a..b": time: invalid location name']);
  });
});

describe("annotations of nodes that hold JSON", () => {
  const nodes = kindOf("", "Node");
  const TAINTS = "scheduler.alpha.kubernetes.io/taints";
  const AVOID = "scheduler.alpha.kubernetes.io/preferAvoidPods";
  const at = "metadata.annotations";
  const avoided = (podSignature: object): string => JSON.stringify({ preferAvoidPods: [{ podSignature }] });
  test.each([
    [AVOID, "", []],
    [AVOID, avoided({ podController: { controller: true } }), []],
    [AVOID, "bad", [`${at}.AvoidPods: Invalid value: "${AVOID}": invalid character 'b' looking for beginning of value`]],
    [AVOID, "[]", [`${at}.AvoidPods: Invalid value: "${AVOID}": json: cannot unmarshal array into Go value of type v1.AvoidPods`]],
    [AVOID, avoided({}), [`${at}.${AVOID}[0].PodSignature: Required value`]],
    [
      AVOID,
      avoided({ podController: { controller: false } }),
      [`${at}.${AVOID}[0].PodSignature.PodController.Controller: Invalid value: false: must point to a controller`],
    ],
    [TAINTS, '[{"key":"a","effect":"NoSchedule"}]', []],
    [TAINTS, "[", [`${at}: Invalid value: "${TAINTS}": unexpected end of JSON input`]],
    [TAINTS, '[{"key":"a"}]', [`${at}.${TAINTS}[0].effect: Required value`]],
  ])("%s: %j", (name, value, told) => {
    expect(nodes.created({ metadata: { name: "x", annotations: { [name]: value } } })).toEqual(told);
  });
});
