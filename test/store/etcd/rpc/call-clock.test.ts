import { expect, test } from "vitest";
import { CallClock } from "../../../../src/store/etcd/rpc/call-clock.ts";

test("calls of one chunk share a look at the clock; the next turn has another", async () => {
  let [ms, looks] = [100, 0];
  const clock = new CallClock(() => {
    looks++;
    return ms;
  });
  expect([clock.now(), clock.now(), looks]).toEqual([100, 100, 1]);
  ms = 250;
  expect(clock.now()).toBe(100);
  await Promise.resolve();
  ms = 300;
  expect([clock.now(), looks]).toEqual([300, 2]);
});
