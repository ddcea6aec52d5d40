import { expect, test } from "vitest";
import { Expectations } from "../../../src/control-plane/controllers/framework/expectations.ts";
import { EXPECTATIONS_MS } from "../../../src/control-plane/controllers/framework/limits.ts";
import { TakeoverGuard } from "../../../src/control-plane/controllers/shared/takeover.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";

test("a key whose expectations are not met is enqueued again for the time that they have left", () => {
  let nowMs = 0;
  const delays: number[] = [];
  const expectations = new Expectations({ monotonicMs: () => nowMs } as never);
  expectations.start(Object.assign(() => {}, { after: (_: string, ms: number) => void delays.push(ms) }));
  expectations.expect("a", { adds: 1 });
  nowMs = 1_000;
  expect(expectations.satisfied("a")).toBe(false);
  expect(delays).toEqual([EXPECTATIONS_MS, EXPECTATIONS_MS - 1_000]);
});

test("after a takeover no pod is created for an owner of which the cache has an old version", async () => {
  const versioned = (resourceVersion: string) => ({
    metadata: { name: "a", uid: "u", resourceVersion, creationTimestamp: new Date(0).toISOString() },
    spec: { template: {} },
  });
  const client = { metadata: () => ({ get: async () => versioned("2"), listAll: async () => ({ items: [] }) }) };
  const takeover = new TakeoverGuard({ client, clock: { wallMs: () => 1_000, monotonicMs: () => 0 } } as never, RESOURCES.jobs);
  await expect(takeover.assertCacheIsCurrent(versioned("1") as never, [])).rejects.toThrow("the cache is behind");
  await expect(takeover.assertCacheIsCurrent(versioned("2") as never, [])).resolves.toBeUndefined();
});
