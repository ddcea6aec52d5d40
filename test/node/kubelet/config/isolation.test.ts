import { describe, expect, test } from "vitest";
import type { Container, Pod } from "../../../../src/kube/api/index.ts";
import type { Image } from "../../../../src/node/cri/api/index.ts";
import { podSizeOf, refuseRoot, resourcesOf, securityOf } from "../../../../src/node/kubelet/config/index.ts";
import { oomScoreOf } from "../../../../src/node/kubelet/config/oom-score.ts";

const podOf = (spec: object): Pod =>
  ({ metadata: { name: "p", namespace: "n", uid: "u" }, spec, status: { qosClass: "Burstable" } }) as unknown as Pod;
const containerOf = (more: object): Container => ({ name: "a", resources: {}, ...more }) as unknown as Container;

describe("a container that must not run as root", () => {
  const nonRoot = podOf({ securityContext: { runAsNonRoot: true } });
  const where = '(pod: "p_n(u)", container: a)';
  const cases = [
    {
      name: "may not when its image names no user",
      user: undefined,
      message: `container has runAsNonRoot and image will run as root ${where}`,
    },
    { name: "may not as user 0", user: { uid: 0 }, message: `container has runAsNonRoot and image will run as root ${where}` },
    {
      name: "may not as a user by name",
      user: { name: "web" },
      message: `container has runAsNonRoot and image has non-numeric user (web), cannot verify user is non-root ${where}`,
    },
    { name: "may as another user", user: { uid: 7 }, message: undefined },
  ];
  for (const { name, user, message } of cases)
    test(name, () => {
      const check = (): void => refuseRoot(nonRoot, containerOf({}), user);
      if (message === undefined) expect(check).not.toThrow();
      else expect(check).toThrow(message);
    });
  test("may not when the pod itself asks for root", () => {
    const check = (): void => refuseRoot(nonRoot, containerOf({ securityContext: { runAsUser: 0 } }), { uid: 7 });
    expect(check).toThrow(`container's runAsUser breaks non-root policy ${where}`);
  });
});

const LOCAL = { type: "Localhost", localhostProfile: "a.json" };
test.each([
  { name: "neither", pod: undefined, own: undefined, seccomp: { kind: "runtimeDefault" } },
  { name: "the pod", pod: { type: "Unconfined" }, own: undefined, seccomp: { kind: "unconfined" } },
  { name: "the container, before the pod,", pod: { type: "Unconfined" }, own: LOCAL, seccomp: { kind: "localhost" } },
  { name: "a privileged container", pod: undefined, own: undefined, privileged: true, seccomp: { kind: "unconfined" } },
])("where there is a default seccomp profile, $name decides", ({ pod, own, seccomp, privileged = false }) => {
  const container = containerOf({ securityContext: { privileged, ...(own && { seccompProfile: own }) } });
  const all = podOf({ securityContext: { ...(pod && { seccompProfile: pod }) } });
  const seccompWith = (kind: "runtimeDefault" | "unconfined") => securityOf(all, container, { user: undefined, seccomp: { kind } }).seccomp;
  expect(seccompWith("runtimeDefault")).toMatchObject(seccomp);
  if (own === undefined) expect(seccompWith("unconfined")).toEqual({ kind: "unconfined" });
});

test("runtimes are told the image's user where the pod names none: they take no group without a user", () => {
  const usersWith = (user: Image["user"], securityContext: object) => {
    const { runAsUser, runAsUserName, runAsGroup } = securityOf(podOf({}), containerOf({ securityContext }), {
      user,
      seccomp: { kind: "unconfined" },
    });
    return [runAsUser ?? runAsUserName, runAsGroup];
  };
  expect(usersWith({ uid: 7 }, { runAsGroup: 5 })).toEqual([7, 5]);
  expect(usersWith({ name: "web" }, {})).toEqual(["web", undefined]);
  expect(usersWith({ name: "web" }, { runAsUser: 9 })).toEqual([9, undefined]);
  expect(usersWith(undefined, {})).toEqual([0, undefined]);
});

test("a runtime that starts a machine for a pod learns its size, and what the runtime itself needs", () => {
  const container = { resources: { requests: { cpu: "500m" }, limits: { cpu: "1", memory: "1Gi" } } };
  const { containers, overhead } = podSizeOf(podOf({ containers: [container, container], overhead: { cpu: "250m", memory: "64Mi" } }));
  expect([containers.cpuShares, containers.cpuQuotaMicros, containers.memoryLimitBytes]).toEqual([1_024, 200_000, 2 ** 31]);
  expect([overhead.cpuShares, overhead.cpuQuotaMicros, overhead.memoryLimitBytes]).toEqual([256, 25_000, 2 ** 26]);
});

test("limits as the kernel takes them: a request counts as shares, a limit under 10m as 10m", () => {
  const resources = { requests: { cpu: "500m", memory: "512Mi" }, limits: { cpu: "1m", memory: "1Gi" } };
  expect(resourcesOf(podOf({}), containerOf({ resources }), { memoryBytes: 2 ** 30, cgroups: 1, hugePages: [] })).toMatchObject({
    unified: {},
    cpuShares: 512,
    cpuQuotaMicros: 1_000,
    memoryLimitBytes: 2 ** 30,
    oomScoreAdjust: 500,
  });
});

test("with control groups of version 2 a container ends whole when its memory does", () => {
  const limits = resourcesOf(podOf({}), containerOf({}), { memoryBytes: 2 ** 30, cgroups: 2, hugePages: [] });
  expect(limits.unified).toEqual({ "memory.oom.group": "1" });
});

describe("the order in which the kernel ends containers", () => {
  const memory = (request: string) => ({ resources: { requests: { memory: request } } });
  const GIB = 2 ** 30;
  const scoreOf = (spec: object, container: object, qosClass = "Burstable"): number => {
    const named = containerOf(container);
    const all = { containers: [named], ...spec };
    return oomScoreOf({ ...podOf(all), status: { qosClass } } as never, named, GIB);
  };
  test.each([
    ["guaranteed", {}, memory("1Gi"), "Guaranteed", -997],
    ["best effort", {}, {}, "BestEffort", 1_000],
    ["critical for the node", { priorityClassName: "system-node-critical", priority: 2_000_001_000 }, {}, "BestEffort", -997],
    ["critical for the cluster alone", { priorityClassName: "system-cluster-critical", priority: 2_000_000_000 }, {}, "BestEffort", 1_000],
    ["that asks for half of the memory", {}, memory("512Mi"), "Burstable", 500],
    ["that asks for next to nothing", {}, memory("1"), "Burstable", 999],
    ["that asks for all of the memory", {}, memory("1Gi"), "Burstable", 3],
    ["whose pod asks for half of the memory", { resources: { requests: { memory: "512Mi" } } }, {}, "Burstable", 500],
  ] as const)("a container %s", (_name, spec, container, quality, score) => {
    expect(scoreOf(spec, container, quality)).toBe(score);
  });

  test("a sidecar ends no sooner than the least of the containers that it serves", () => {
    const sidecar = { name: "proxy", restartPolicy: "Always" };
    const containers = [
      { name: "a", ...memory("256Mi") },
      { name: "b", ...memory("512Mi") },
    ];
    expect(scoreOf({ initContainers: [sidecar], containers }, sidecar)).toBe(750);
    expect(scoreOf({ initContainers: [{ name: "proxy" }], containers }, { name: "proxy" })).toBe(999);
  });
});
