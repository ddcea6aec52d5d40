import { describe, expect, test } from "vitest";
import { EventCorrelator } from "../../../src/kube/client/events/correlator.ts";
import type { CoreEvent } from "../../../src/kube/client/events/types.ts";
import { EventWriter } from "../../../src/kube/client/events/writer.ts";
import {
  EVENT_CALM_MS,
  EVENT_HELD_LOOK_MS,
  EVENT_HELD_MS_MAX,
  EVENT_QUEUE_MAX,
  EVENT_STOP_MS,
  EVENTS_FEW,
} from "../../../src/kube/client/limits.ts";
import { ManualClock, settle } from "./manual-clock.ts";

const event = (message: string, more: Partial<CoreEvent> = {}): CoreEvent => ({
  metadata: { name: `x.${message}`, namespace: "default" },
  involvedObject: { apiVersion: "v1", kind: "Pod", namespace: "default", name: "p", uid: "u" },
  reason: "Failed",
  message,
  source: { component: "c" },
  firstTimestamp: "2026-01-01T00:00:00Z",
  lastTimestamp: "2026-01-01T00:00:00Z",
  count: 1,
  type: "Warning",
  reportingComponent: "c",
  reportingInstance: "",
  ...more,
});

describe("events of one object", () => {
  test("the same again raises the count of the first", () => {
    const correlator = new EventCorrelator();
    expect(correlator.correlate(event("m"), 0).kind).toBe("create");
    const again = correlator.correlate(event("m", { metadata: { name: "other", namespace: "default" } }), 1_000);
    expect(again).toMatchObject({ kind: "patch", patch: { count: 2, message: "m" }, event: { metadata: { name: "x.m" } } });
  });

  test("the tenth that differs only in its message stands for those that follow", () => {
    const correlator = new EventCorrelator();
    const kinds = Array.from({ length: 12 }, (_, i) => correlator.correlate(event(`m${i}`), i));
    expect(kinds.slice(0, 9).every((k) => k.kind === "create")).toBe(true);
    expect(kinds[9]).toMatchObject({ kind: "create", event: { message: "(combined from similar events): m9" } });
    expect(kinds[10]).toMatchObject({ kind: "patch", patch: { count: 2, message: "(combined from similar events): m10" } });
  });

  test("after 25 at once there is one in five minutes", () => {
    const correlator = new EventCorrelator();
    const kinds = Array.from({ length: 30 }, () => correlator.correlate(event("m"), 0).kind);
    expect(kinds.filter((k) => k === "dropped")).toHaveLength(5);
    expect(correlator.correlate(event("m"), 299_000).kind).toBe("dropped");
    expect(correlator.correlate(event("m"), 600_000).kind).toBe("patch");
  });

  test("a warning of a difference from Kubernetes has its own limit", () => {
    const correlator = new EventCorrelator();
    for (let i = 0; i < 30; i++) correlator.correlate(event("m"), 0);
    const kinds = Array.from({ length: 30 }, () => correlator.correlate(event("m", { reason: "DiffersFromKubernetes" }), 0).kind);
    expect(kinds.filter((k) => k === "dropped")).toHaveLength(5);
  });
});

describe("writing them", () => {
  const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => silent };
  function begin(): { clock: ManualClock; writer: EventWriter; written: string[]; busy: { now: boolean } } {
    const clock = new ManualClock();
    const busy = { now: true };
    return { clock, busy, written: [], writer: new EventWriter({ clock, log: silent, isBusy: () => busy.now }) };
  }

  test("who is busy writes them when the work is done", async () => {
    const { clock, writer, written, busy } = begin();
    for (const name of ["a", "b"]) writer.offer(name, "default", async () => void written.push(name));
    await clock.advance(EVENT_HELD_LOOK_MS * 3);
    expect(written).toEqual([]);
    busy.now = false;
    await clock.advance(EVENT_HELD_LOOK_MS);
    expect(written).toEqual(["a", "b"]);
  });

  test("a burst of them waits until what they tell of has come to rest", async () => {
    const { clock, writer, written, busy } = begin();
    for (let i = 0; i <= EVENTS_FEW; i++) writer.offer(`${i}`, "default", async () => void written.push(`${i}`));
    busy.now = false;
    await clock.advance(EVENT_CALM_MS - EVENT_HELD_LOOK_MS);
    expect(written).toEqual([]);
    await clock.advance(EVENT_HELD_LOOK_MS);
    expect(written).toHaveLength(EVENTS_FEW + 1);
  });

  test("work without an end holds them up only for a while", async () => {
    const { clock, writer, written } = begin();
    writer.offer("old", "default", async () => void written.push("old"));
    await clock.advance(EVENT_HELD_MS_MAX + EVENT_HELD_LOOK_MS);
    expect(written).toEqual(["old"]);
  });

  test("new events are dropped while the queue is full, and accepted again afterwards", async () => {
    const { clock, writer, written, busy } = begin();
    const offer = (name: string): boolean => writer.offer(name, "default", async () => void written.push(name));
    const names = Array.from({ length: EVENT_QUEUE_MAX }, (_, i) => `${i}`);
    expect(names.every(offer)).toBe(true);
    expect(offer("dropped")).toBe(false);
    busy.now = false;
    await clock.advance(EVENT_CALM_MS + EVENT_HELD_LOOK_MS);
    await writer.flush();
    expect(offer("later")).toBe(true);
    await writer.flush();
    expect(written).toEqual([...names, "later"]);
  });

  test("while the work goes on, those that waited for long go one at each look; after it one right after another", async () => {
    const { clock, writer, written, busy } = begin();
    for (let i = 0; i < 100; i++) writer.offer(`${i}`, "default", async () => void written.push(`${i}`));
    await clock.advance(EVENT_HELD_MS_MAX);
    const before = written.length;
    await clock.advance(EVENT_HELD_LOOK_MS * 5);
    expect(written.length - before).toBe(5);
    busy.now = false;
    await clock.advance(EVENT_HELD_LOOK_MS);
    expect(written).toHaveLength(100);
  });

  test("those of one key follow each other, others go past them", async () => {
    const { writer, written, busy } = begin();
    busy.now = false;
    let release = (): void => {};
    writer.offer("k", "default", () => new Promise((done) => (release = done)));
    writer.offer("k", "default", async () => void written.push("second"));
    writer.offer("other", "default", async () => void written.push("other"));
    await settle();
    expect(written).toEqual(["other"]);
    release();
    await settle();
    expect(written).toEqual(["other", "second"]);
  });

  test("who stops writes what waits, however busy it was", async () => {
    const { writer, written } = begin();
    for (let i = 0; i < 100; i++) writer.offer(`${i}`, "default", async () => void written.push(`${i}`));
    expect(written).toEqual([]);
    await writer.stop();
    expect(written).toHaveLength(100);
    writer.offer("late", "default", async () => void written.push("late"));
    await settle();
    expect(written).toHaveLength(100);
  });

  test("a server that does not answer holds up a stop only for so long", async () => {
    const { clock, writer } = begin();
    writer.offer("lost", "default", () => new Promise(() => {}));
    let isOver = false;
    const over = writer.stop().then(() => (isOver = true));
    await clock.advance(EVENT_STOP_MS - 1);
    expect(isOver).toBe(false);
    await clock.advance(1);
    await over;
  });
});
