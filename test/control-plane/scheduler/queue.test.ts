import { describe, expect, test } from "vitest";
import { podInfo } from "../../../src/control-plane/scheduler/cycle/index.ts";
import type { ClusterEvent } from "../../../src/control-plane/scheduler/hints/index.ts";
import { SchedulingQueue } from "../../../src/control-plane/scheduler/queue.ts";
import type { ResourceClaim } from "../../../src/kube/api/index.ts";
import type { KubeObject } from "../../../src/kube/meta/index.ts";
import { node, pod } from "./cycle/kit.ts";
import { ManualClock } from "./manual-clock.ts";

function queueAt(isHeld = (): boolean => false) {
  const clock = new ManualClock();
  let woken = 0;
  const queue = new SchedulingQueue({ clock, isHeld, wake: () => woken++ });
  return { clock, queue, woken: () => woken };
}
const names = (queue: SchedulingQueue): string[] => {
  const out: string[] = [];
  for (let next = queue.pop(); next; next = queue.pop()) out.push(next.info.name);
  return out;
};
const freed = (p: KubeObject): ClusterEvent => ({ kind: "podGone", pod: podInfo(p) });

describe("the queue", () => {
  test("gives the more important first, then who came first", () => {
    const { clock, queue } = queueAt();
    for (const [name, priority] of [
      ["a", 0],
      ["b", 5],
      ["c", 0],
    ] as const) {
      queue.set(podInfo(pod(name, { spec: { priority } })), false);
      clock.advance(1);
    }
    expect(names(queue)).toEqual(["b", "a", "c"]);
    queue.stop();
  });
  test("forgets pods that others placed, though nobody takes them out, and keeps the order of the rest", () => {
    const { queue } = queueAt();
    for (let i = 0; i < 5_000; i++) {
      const info = podInfo(pod(`p${i}`, { spec: { priority: i } }));
      queue.set(info, false);
      if (i % 1_000 !== 0) queue.remove(info.uid);
    }
    expect(queue.places).toBeLessThan(200);
    expect(names(queue)).toEqual(["p4000", "p3000", "p2000", "p1000", "p0"]);
    queue.stop();
  });
  test("holds a gated pod until its gates are gone", () => {
    const { queue } = queueAt();
    const gated = pod("p", { spec: { schedulingGates: [{ name: "g" }] } });
    queue.set(podInfo(gated), false);
    expect(names(queue)).toEqual([]);
    queue.set(podInfo({ ...gated, spec: {} }), true);
    expect(names(queue)).toEqual(["p"]);
    queue.stop();
  });
  test("a pod that fits nowhere waits for an event that concerns who refused it", () => {
    const { queue } = queueAt();
    queue.set(podInfo(pod("p")), false);
    const popped = queue.pop();
    if (!popped) throw new Error("nothing to try");
    queue.failed(popped, new Set(["NodeResourcesFit"]));
    queue.onEvent({ kind: "namespace" });
    expect(names(queue)).toEqual([]);
    queue.onEvent({ kind: "nodeAdded", node: node("small", { allocatable: { pods: "0" } }) });
    expect(names(queue)).toEqual([]);
    queue.onEvent(freed(pod("other")));
    expect(names(queue)).toEqual(["p"]);
    queue.stop();
  });
  test("one that is held is helped by the first event after it was let go, or after five minutes", () => {
    for (const isLetGo of [true, false]) {
      const { clock, queue } = queueAt(() => true);
      queue.set(podInfo(pod("p")), false);
      const popped = queue.pop();
      if (!popped) throw new Error("nothing to try");
      queue.failed(popped, new Set(["NodeResourcesFit"]));
      queue.onEvent(freed(pod("other")));
      expect(names(queue)).toEqual([]);
      if (isLetGo) {
        queue.letGo(popped.info.uid);
        expect(names(queue)).toEqual([]);
        queue.onEvent(freed(pod("other")));
      } else clock.advance(330_001);
      expect(names(queue)).toEqual(["p"]);
      queue.stop();
    }
  });
  test("an event during the attempt counts too", () => {
    const { queue } = queueAt();
    queue.set(podInfo(pod("p")), false);
    const popped = queue.pop();
    if (!popped) throw new Error("nothing to try");
    queue.onEvent(freed(pod("other")));
    queue.failed(popped, new Set(["NodeResourcesFit"]));
    expect(names(queue)).toEqual(["p"]);
    queue.stop();
  });
  test("an error waits out its back-off, twice as long the second time", () => {
    const { clock, queue } = queueAt();
    queue.set(podInfo(pod("p")), false);
    for (const wait of [1_000, 2_000]) {
      const popped = queue.pop();
      if (!popped) throw new Error("nothing to try");
      queue.failed(popped, new Set());
      clock.advance(wait - 1);
      expect(queue.pop()).toBeUndefined();
      clock.advance(2);
      expect(queue.counts().active).toBe(1);
    }
    queue.stop();
  });
  test("errors and rejections have back-offs of their own", () => {
    const { clock, queue } = queueAt();
    queue.set(podInfo(pod("p")), false);
    const again = (rejectedBy: readonly string[]): number => {
      const popped = queue.pop();
      if (!popped) throw new Error("nothing to try");
      queue.failed(popped, new Set(rejectedBy));
      queue.onEvent(freed(pod("other")));
      for (let ms = 0; ; ms += 500) {
        if (queue.counts().active > 0) return ms;
        clock.advance(500);
      }
    };
    const fit = ["NodeResourcesFit"];
    expect([again(fit), again(fit), again([]), again([]), again(fit), again([])]).toEqual([1_000, 2_000, 1_000, 2_000, 4_000, 1_000]);
    queue.stop();
  });
  test("events during a slow attempt count if they concern what rejected the pod", () => {
    for (const [event, isTried] of [
      [freed(pod("other")), true],
      [{ kind: "namespace" }, false],
    ] as const) {
      const queue = new SchedulingQueue({ clock: new ManualClock(), isSlow: true, wake: () => {} });
      queue.set(podInfo(pod("p")), false);
      const popped = queue.pop();
      if (!popped) throw new Error("nothing to try");
      queue.onEvent(event);
      queue.failed(popped, new Set(["NodeResourcesFit"]));
      expect(names(queue)).toEqual(isTried ? ["p"] : []);
      queue.stop();
    }
  });
  test("a change of the pod counts, during its attempt too, if it concerns what rejected it", () => {
    const object = pod("p", { requests: { cpu: "9" } });
    const smaller = { ...pod("p", { requests: { cpu: "1" } }), metadata: object.metadata };
    const labelled = { ...object, metadata: { ...object.metadata, labels: { a: "b" } } };
    for (const isDuring of [true, false])
      for (const [change, isTried] of [
        [smaller, true],
        [labelled, false],
      ] as const) {
        const { queue } = queueAt();
        queue.set(podInfo(object), false);
        const popped = queue.pop();
        if (!popped) throw new Error("nothing to try");
        if (isDuring) queue.set(podInfo(change), true);
        queue.failed(popped, new Set(["NodeResourcesFit"]));
        if (!isDuring) queue.set(podInfo(change), true);
        expect(names(queue)).toEqual(isTried ? ["p"] : []);
        queue.stop();
      }
  });
  test("holds a pod until its claims are there, and does not count that as an attempt", () => {
    let claims: readonly ResourceClaim[] | string = "no claim";
    const hints = { claimsOf: () => claims, isDevice: () => false, labelsOf: () => ({}) };
    const queue = new SchedulingQueue({ clock: new ManualClock(), hints, wake: () => {} });
    queue.set(podInfo(pod("p")), false);
    queue.onEvent({ kind: "resourceSlice" });
    expect([names(queue), queue.counts().gated]).toEqual([[], 1]);
    const claim = { metadata: { name: "c", uid: "u" } } as ResourceClaim;
    claims = [claim];
    queue.onEvent({ kind: "claim", claim });
    expect(queue.pop()?.attempts).toBe(1);
    queue.stop();
  });
  test("tries a pod after five minutes whose claim became usable without an event", () => {
    let claims: readonly ResourceClaim[] | string = "not its owner";
    const hints = { claimsOf: () => claims, isDevice: () => false, labelsOf: () => ({}) };
    const clock = new ManualClock();
    const queue = new SchedulingQueue({ clock, hints, wake: () => {} });
    queue.set(podInfo(pod("p")), false);
    clock.advance(330_001);
    expect(names(queue)).toEqual([]);
    claims = [];
    clock.advance(330_001);
    expect(names(queue)).toEqual(["p"]);
    queue.stop();
  });
  test("after five minutes everything is tried", () => {
    const { clock, queue } = queueAt();
    queue.set(podInfo(pod("p")), false);
    const popped = queue.pop();
    if (!popped) throw new Error("nothing to try");
    queue.failed(popped, new Set(["NodeAffinity"]));
    clock.advance(330_001);
    expect(names(queue)).toEqual(["p"]);
    queue.stop();
  });
  test("who is gone is not given", () => {
    const { queue } = queueAt();
    const info = podInfo(pod("p"));
    queue.set(info, false);
    queue.remove(info.uid);
    expect(names(queue)).toEqual([]);
    expect(queue.size).toBe(0);
    queue.stop();
  });
});
