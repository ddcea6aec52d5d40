import { expect, test } from "vitest";
import { NO_BYTES, utf8 } from "../../src/lib/base/index.ts";
import { cluster } from "./three-members.ts";

test("a lagging member of an embedded store takes a write for which the leader has just made room", async () => {
  const { leader, follower, put, outcome, shape } = await cluster({ quotaBytes: 100_000, compactsNearQuota: true });
  expect((await put(follower, "first", 60_000)).error).toBeUndefined();
  expect((await put(follower, "second", 60_000)).error).toBe("noSpace");
  shape(follower, { delayMs: 100, bytesPerMs: 100_000 });
  await outcome(leader.api.deleteRange({}, { kind: "deleteRange", key: utf8("first"), rangeEnd: NO_BYTES, prevKv: false }));
  expect(follower.member.mvcc.revision()).toBeLessThan(leader.member.mvcc.revision());
  expect((await put(follower, "second", 60_000)).error).toBeUndefined();
});
