import { describe, expect, test } from "vitest";
import { type Node, OwnerGraph } from "../../../src/control-plane/controllers/gc/graph.ts";
import { type OwnerState, plan } from "../../../src/control-plane/controllers/gc/plan.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { stored } from "../../kit/stored.ts";
import { set } from "./objects.ts";

const node = (uid: string, more: Partial<Node> = {}): Node =>
  stored<Node>({
    resource: RESOURCES.configMaps,
    namespace: "ns",
    name: uid,
    uid,
    owners: [],
    isDeleting: false,
    finalizers: [],
    ...more,
  });
const ref = (uid: string, more: object = {}) => ({ apiVersion: "v1", kind: "ConfigMap", name: uid, uid, ...more });
const dying = { isDeleting: true, finalizers: ["foregroundDeletion"] };

describe("the graph of owners", () => {
  test("an object whose owner is not known is looked at", () => {
    const graph = new OwnerGraph();
    expect(graph.set(node("child", { owners: [ref("ghost")] })).look).toEqual(["child"]);
  });
  test("one whose owner is known is not", () => {
    const graph = new OwnerGraph();
    graph.set(node("owner"));
    expect(graph.set(node("child", { owners: [ref("owner")] })).look).toEqual([]);
  });
  test("when an owner is gone its dependents are looked at", () => {
    const graph = new OwnerGraph();
    graph.set(node("owner"));
    graph.set(node("a", { owners: [ref("owner")] }));
    graph.set(node("b", { owners: [ref("owner")] }));
    expect(graph.delete("owner")).toEqual(["a", "b"]);
  });
  test("an owner that waits is looked at again when a dependent is gone, or holds it back no more", () => {
    const graph = new OwnerGraph();
    graph.set(node("owner"));
    graph.set(node("a", { owners: [ref("owner", { blockOwnerDeletion: true })] }));
    graph.set(node("b", { owners: [ref("owner", { blockOwnerDeletion: true })] }));
    expect(graph.set(node("owner", dying)).look).toEqual(["owner", "a", "b"]);
    expect(graph.delete("a")).toEqual(["owner"]);
    expect(graph.set(node("b", { owners: [ref("owner", { blockOwnerDeletion: false })] })).look).toEqual(["owner"]);
  });
  test("an owner that waits is looked at after each change, since its finalizer may have been removed and set again unseen", () => {
    const graph = new OwnerGraph();
    graph.set(node("owner", dying));
    expect(graph.set(node("owner", dying)).look).toEqual(["owner"]);
  });
  test("a reference into another namespace is none, whoever was seen first", () => {
    for (const ownerFirst of [true, false]) {
      const graph = new OwnerGraph();
      const owner = node("far", { namespace: "elsewhere" });
      const child = node("child", { owners: [ref("far")] });
      const [first, second] = ownerFirst ? [owner, child] : [child, owner];
      graph.set(first);
      const seen = graph.set(second);
      expect(seen.elsewhere.map((e) => e.node.uid)).toEqual(["child"]);
      expect(seen.look).toContain("child");
    }
  });
});

describe("an owner that is certainly gone", () => {
  const gone = { uid: "o", name: "o", namespace: "ns", resource: RESOURCES.configMaps };
  const child = node("child");
  const CASES = [
    { name: "is known to its dependents", of: gone, by: child, reference: ref("o"), isAbsent: true },
    { name: "by any version of its kind", of: gone, by: child, reference: ref("o", { apiVersion: "v2" }), isAbsent: true },
    { name: "not by another name", of: gone, by: child, reference: ref("o", { name: "p" }), isAbsent: false },
    { name: "not by another kind", of: gone, by: child, reference: ref("o", { kind: "Secret" }), isAbsent: false },
    { name: "not by another group", of: gone, by: child, reference: ref("o", { apiVersion: "x.dev/v1" }), isAbsent: false },
    { name: "not in another namespace", of: gone, by: node("child", { namespace: "far" }), reference: ref("o"), isAbsent: false },
    { name: "not to an object without one", of: gone, by: node("child", { namespace: "" }), reference: ref("o"), isAbsent: false },
    { name: "anywhere if it had none", of: { ...gone, namespace: "" }, by: child, reference: ref("o"), isAbsent: true },
  ];
  test.each(CASES)("$name", ({ of, by, reference, isAbsent }) => {
    const graph = new OwnerGraph();
    graph.setAbsent(of);
    expect(graph.isAbsent(by, reference)).toBe(isAbsent);
  });
  test("is there again when a restored store has it", () => {
    const graph = new OwnerGraph();
    graph.setAbsent(gone);
    graph.set(node("o"));
    expect(graph.isAbsent(child, ref("o"))).toBe(false);
  });
  test("is remembered as long as it has dependents, and of the others the latest", () => {
    const graph = new OwnerGraph();
    graph.set(node("child", { owners: [ref("o")] }));
    graph.setAbsent(gone);
    graph.setAbsent({ ...gone, uid: "idle", name: "idle" });
    for (let i = 0; i < 500; i++) graph.setAbsent({ ...gone, uid: `${i}`, name: `${i}` });
    expect(["o", "idle", "0"].map((uid) => graph.isAbsent(child, ref(uid)))).toEqual([true, false, true]);
  });
});

describe("an object and its owners", () => {
  const object = (finalizers: string[] = []) => ({ ...set("x"), metadata: { ...set("x").metadata, finalizers } });
  const owners = (...states: readonly OwnerState[]) =>
    states.map((state, i) => ({ reference: ref(`o${i}`, { blockOwnerDeletion: true }), state }));
  const at = (states: readonly OwnerState[], more: object = {}) =>
    plan({ object: object(), owners: owners(...states), hasDependents: false, dependentWaits: false, ...more });

  test("without owners it stays", () => expect(at([])).toEqual({ kind: "none" }));
  test("with a living one it stays", () => expect(at(["solid"])).toEqual({ kind: "none" }));
  test("with a living one the others' references are taken off", () =>
    expect(at(["dangling", "solid", "waiting"])).toMatchObject({ kind: "setOwners", owners: [{ uid: "o1" }] }));
  test("with none left it goes", () => expect(at(["dangling", "dangling"])).toMatchObject({ kind: "delete", policy: "Background" }));
  test("it goes as it was once asked to", () => {
    expect(at(["dangling"], { object: object(["orphan"]) })).toMatchObject({ policy: "Orphan" });
    expect(at(["dangling"], { object: object(["foregroundDeletion"]) })).toMatchObject({ policy: "Foreground" });
  });
  test("whose owner waits and that has dependents itself waits for those", () =>
    expect(at(["waiting"], { hasDependents: true })).toMatchObject({ policy: "Foreground", unblock: undefined }));
  test("in a cycle it stops holding back its owner, or both would wait for ever", () =>
    expect(at(["waiting"], { hasDependents: true, dependentWaits: true })).toMatchObject({
      policy: "Foreground",
      unblock: [{ uid: "o0", blockOwnerDeletion: false }],
    }));
});
