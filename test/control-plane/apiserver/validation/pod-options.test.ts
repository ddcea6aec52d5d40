import { describe, expect, test } from "vitest";
import { rulesOf } from "../../../../src/control-plane/apiserver/validation/index.ts";
import { type KubeObject, LATEST_RELEASE, PREVIOUS_RELEASE } from "../../../../src/kube/meta/index.ts";
import { kindOf } from "./kit.ts";

const labels = { app: "a" };
const template = (spec: object) => ({ metadata: { labels }, spec });
const selected = (spec: object) => ({ selector: { matchLabels: labels }, template: template(spec) });
const job = (spec: object) => ({ template: template({ ...spec, restartPolicy: "Never" }) });
const KINDS: readonly (readonly [group: string, kind: string, wrap: (spec: object) => object])[] = [
  ["", "Pod", (spec) => ({ spec })],
  ["", "PodTemplate", (spec) => ({ template: template(spec) })],
  ["", "ReplicationController", (spec) => ({ spec: { template: template(spec) } })],
  ...["Deployment", "ReplicaSet", "DaemonSet", "StatefulSet"].map(
    (kind) => ["apps", kind, (spec: object) => ({ spec: selected(spec) })] as const,
  ),
  ["batch", "Job", (spec) => ({ spec: { ...selected(spec), ...job(spec), manualSelector: true } })],
  ["batch", "CronJob", (spec) => ({ spec: { schedule: "@daily", jobTemplate: { spec: job(spec) } } })],
];
const container = { name: "c", image: "x" };
const SYS_ADMIN = { allowPrivilegeEscalation: false, capabilities: { add: ["CAP_SYS_ADMIN"] } };

describe.each(KINDS)("%s %s", (group, kind, wrap) => {
  const rules = rulesOf(group, kind) ?? expect.unreachable();
  const objectOf = (spec: object): KubeObject =>
    kindOf(group, kind).object({
      metadata: { name: "x", namespace: "n", resourceVersion: "1" },
      ...wrap({ containers: [container], ...spec }),
    });

  test("seLinuxChangePolicy MountOption needs its gate, unless the stored object has a policy", () => {
    const object = objectOf({ securityContext: { seLinuxChangePolicy: "MountOption" } });
    const previous = { release: PREVIOUS_RELEASE };
    const refusal = expect.objectContaining({ detail: 'supported values: "Recursive"' });
    expect(rules.create(object, { release: LATEST_RELEASE })).toEqual([]);
    expect(rules.create(object, previous)).toEqual([refusal]);
    expect(rules.update(object, objectOf({}), previous)).toContainEqual(refusal);
    expect(rules.update(object, object, previous)).toEqual([]);
  });

  test.each([
    ["an image volume without a reference", { volumes: [{ name: "v", image: {} }] }, /image\.reference$/],
    ["CAP_SYS_ADMIN without privilege escalation", { containers: [{ ...container, securityContext: SYS_ADMIN }] }, /securityContext$/],
  ])("%s is refused, unless it is stored already", (_, spec, path) => {
    const object = objectOf(spec);
    expect(rules.create(object)).toEqual([expect.objectContaining({ path: expect.stringMatching(path) })]);
    expect(rules.update(object, object)).toEqual([]);
  });
});

describe("a pod's status", () => {
  const pods = kindOf("", "Pod");
  const spec = { containers: [{ ...container, resources: { limits: { "example.com/gpu": "1" } } }] };
  const errorsOf = (ofContainer: object, ofPod: object = {}) =>
    pods.part("status", { spec, status: { containerStatuses: [{ name: "c", ...ofContainer }], ...ofPod } }, { spec });

  test("may report a user ID of 32 bits", () => {
    expect(errorsOf({ user: { linux: { uid: 2 ** 32 - 1 } } })).toEqual([]);
    expect(errorsOf({ user: { linux: { uid: 2 ** 32 } } })).toEqual([expect.stringContaining("must be between 0 and 4294967295")]);
  });
  test("may report the health of the claim for an extended resource", () => {
    const requestMappings = [{ containerName: "c", resourceName: "example.com/gpu", requestName: "r" }];
    const claim = { extendedResourceClaimStatus: { resourceClaimName: "made", requestMappings } };
    expect(errorsOf({ allocatedResourcesStatus: [{ name: "claim:made/r" }] }, claim)).toEqual([]);
    expect(errorsOf({ allocatedResourcesStatus: [{ name: "claim:made/other" }] }, claim)).toHaveLength(1);
  });
});
