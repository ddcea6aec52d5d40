import { expect, test } from "vitest";
import { planClaim } from "../../../../src/control-plane/controllers/resourceclaim/plan.ts";
import type { Pod, ResourceClaim } from "../../../../src/kube/api/index.ts";

/** What becomes of a claim for devices, as Kubernetes 1.36 decides (resourceclaim/controller.go, syncClaim). */
const HELD = "resource.kubernetes.io/delete-protection";
const podOf = (name: string, status: object, metadata: object = {}, nodeName = "n") =>
  ({ metadata: { name, uid: name, ...metadata }, spec: { nodeName }, status }) as unknown as Pod;
const GOING = { deletionTimestamp: "2026-01-01T00:00:00Z" };
const PODS = new Map(
  [
    podOf("runs", { phase: "Running" }),
    podOf("over", { phase: "Succeeded" }),
    podOf("leaves", { phase: "Running" }, GOING),
    podOf("never-began", { phase: "Pending" }, GOING, ""),
  ].map((pod) => [pod.metadata.name, pod]),
);
interface Given {
  readonly users?: readonly string[];
  readonly allocated?: boolean;
  readonly held?: boolean;
  readonly deleting?: boolean;
  readonly owner?: string;
}
function decide({ users = [], allocated = true, held = true, deleting = false, owner }: Given): string {
  const claim = {
    metadata: {
      name: "c",
      finalizers: held ? [HELD] : [],
      ...(deleting ? GOING : {}),
      ...(owner && { ownerReferences: [{ kind: "Pod", name: owner, uid: owner, controller: true }] }),
    },
    status: {
      ...(allocated && { allocation: { devices: {} } }),
      ...(users.length > 0 && { reservedFor: users.map((name) => ({ resource: "pods", name, uid: name })) }),
    },
  } as unknown as ResourceClaim;
  const { status, dropsFinalizer, deletes } = planClaim(claim, (name) => PODS.get(name));
  const left = status && `${status.allocation === undefined ? "no devices" : "devices"} for ${status.reservedFor?.length ?? 0}`;
  return [left, dropsFinalizer && "not held", deletes && "deleted"].filter(Boolean).join(", ") || "as it is";
}

test.each([
  ["its pod runs", { users: ["runs"] }, "as it is"],
  ["one of two pods is over", { users: ["runs", "over"] }, "devices for 1"],
  ["its last pod is over", { users: ["over"] }, "no devices for 0, not held"],
  ["its last pod is gone", { users: ["gone"] }, "no devices for 0, not held"],
  ["its pod is being deleted, and still runs", { users: ["leaves"] }, "as it is"],
  ["its pod was deleted before it had a node", { users: ["never-began"] }, "no devices for 0, not held"],
  ["it has devices that no pod uses yet", {}, "as it is"],
  // The scheduler holds it before it writes the devices.
  ["it is held, and has no devices yet", { allocated: false }, "as it is"],
  ["it is deleted, and nothing uses it", { allocated: false, deleting: true }, "not held"],
  ["it is deleted with devices that nothing uses", { deleting: true }, "no devices for 0, not held"],
  ["it is deleted while a pod runs", { users: ["runs"], deleting: true }, "as it is"],
  ["it was made for a pod that is over", { allocated: false, held: false, owner: "over" }, "deleted"],
  ["it was made for a pod that runs", { allocated: false, held: false, owner: "runs" }, "as it is"],
] as const)("a claim for devices: %s: %s", (_state, given, decision) => expect(decide(given)).toBe(decision));
