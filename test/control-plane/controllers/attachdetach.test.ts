import { describe, expect, test } from "vitest";
import {
  type AttachmentState,
  type HoldingNode,
  healthOf,
  isForManyNodes,
  multiAttachText,
  planAttach,
  planDetach,
  stateOf,
  UNMOUNT_MS_MAX,
} from "../../../src/control-plane/controllers/attachdetach/plan.ts";
import type { Node, PersistentVolumeSpec, VolumeAttachment } from "../../../src/kube/api/index.ts";

type Modes = PersistentVolumeSpec["accessModes"];
const ONCE: Modes = ["ReadWriteOnce"];

describe("a volume's next node", () => {
  const modes: readonly { readonly modes: Modes; readonly isForMany: boolean }[] = [
    { modes: undefined, isForMany: true },
    { modes: [], isForMany: true },
    { modes: ["ReadWriteOnce"], isForMany: false },
    { modes: ["ReadWriteOncePod"], isForMany: false },
    { modes: ["ReadWriteMany"], isForMany: true },
    { modes: ["ReadOnlyMany"], isForMany: true },
    { modes: ["ReadWriteOnce", "ReadOnlyMany"], isForMany: true },
  ];
  test.each(modes)("modes $modes: several nodes $isForMany", ({ modes, isForMany }) => expect(isForManyNodes(modes)).toBe(isForMany));

  const cases: readonly { readonly name: string; readonly elsewhere: readonly AttachmentState[]; readonly plan: string }[] = [
    { name: "no other node has it", elsewhere: [], plan: "attach" },
    { name: "another node has it", elsewhere: ["attached"], plan: "report" },
    { name: "it is on its way to another node", elsewhere: ["attaching"], plan: "wait" },
    { name: "it is leaving another node", elsewhere: ["detaching"], plan: "wait" },
    { name: "another node could not get it", elsewhere: ["failed"], plan: "attach" },
    { name: "one node has it, another could not get it", elsewhere: ["failed", "attached"], plan: "report" },
    { name: "one node has it, and it leaves another", elsewhere: ["attached", "detaching"], plan: "wait" },
  ];
  test.each(cases)("for one node: $name: $plan", ({ elsewhere, plan }) => expect(planAttach(ONCE, elsewhere)).toBe(plan));
  test.each(cases)("for many nodes: $name: attach", ({ elsewhere }) => expect(planAttach(["ReadWriteMany"], elsewhere)).toBe("attach"));

  const states: readonly { readonly attachment: object; readonly state: AttachmentState }[] = [
    { attachment: { metadata: {} }, state: "attaching" },
    { attachment: { metadata: {}, status: { attached: false } }, state: "attaching" },
    { attachment: { metadata: {}, status: { attached: true } }, state: "attached" },
    { attachment: { metadata: {}, status: { attached: false, attachError: { message: "no" } } }, state: "failed" },
    { attachment: { metadata: { deletionTimestamp: "now" }, status: { attached: true } }, state: "detaching" },
  ];
  test.each(states)("$attachment is $state", ({ attachment, state }) => expect(stateOf(attachment as VolumeAttachment)).toBe(state));
});

describe("a volume that no pod of a node needs", () => {
  const idle: HoldingNode = { isMounted: false, isReady: true, isOutOfService: false, waitedMs: 0 };
  const late = UNMOUNT_MS_MAX + 1;
  const cases: readonly { readonly name: string; readonly node: Partial<HoldingNode>; readonly plan: object }[] = [
    { name: "not mounted: leaves, once the server agrees", node: {}, plan: { kind: "detach", verify: true } },
    { name: "not mounted on a node that is not ready: the same", node: { isReady: false }, plan: { kind: "detach", verify: true } },
    { name: "not mounted for long: leaves at once", node: { waitedMs: late }, plan: { kind: "detach", verify: false } },
    { name: "mounted: stays", node: { isMounted: true }, plan: { kind: "wait", againMs: late } },
    {
      name: "mounted on a ready node for long: stays",
      node: { isMounted: true, waitedMs: late },
      plan: { kind: "wait", againMs: undefined },
    },
    {
      name: "mounted on a node that is not ready: stays for six minutes",
      node: { isMounted: true, isReady: false, waitedMs: UNMOUNT_MS_MAX },
      plan: { kind: "wait", againMs: 1 },
    },
    {
      name: "mounted on a node that is not ready for longer: leaves",
      node: { isMounted: true, isReady: false, waitedMs: late },
      plan: { kind: "detach", verify: false },
    },
    {
      name: "mounted on a node that is out of service: leaves at once",
      node: { isMounted: true, isOutOfService: true },
      plan: { kind: "detach", verify: false },
    },
  ];
  test.each(cases)("$name", ({ node, plan }) => expect(planDetach({ ...idle, ...node })).toEqual(plan));

  test("nodes that were deleted, and those whose state is unknown, are not ready", () => {
    const node = (status: string): Node => ({ spec: { taints: [] }, status: { conditions: [{ type: "Ready", status }] } }) as never;
    expect(healthOf(undefined)).toEqual({ isReady: false, isOutOfService: false });
    expect(["True", "False", "Unknown"].map((status) => healthOf(node(status)).isReady)).toEqual([true, false, false]);
  });
});

describe("pods that wait for a volume are told", () => {
  const near = { namespace: "a", name: "p1" };
  const far = { namespace: "b", name: "secret" };
  const cases = [
    {
      name: "of no pod",
      users: [],
      why: "already exclusively attached to one node, waiting on detach before it can be attached to another node",
    },
    { name: "of pods beside them", users: [near, { ...near, name: "p2" }], why: "already used by pod(s) p1, p2" },
    { name: "of pods elsewhere without their names", users: [far], why: "already used by 1 pod(s) in different namespaces" },
    { name: "of both", users: [near, far], why: "already used by pod(s) p1 and 1 pod(s) in different namespaces" },
  ];
  test.each(cases)("$name", ({ users, why }) =>
    expect(multiAttachText("pv", "a", users)).toBe(`Waiting for detach for volume "pv" Volume is ${why}`),
  );
});
