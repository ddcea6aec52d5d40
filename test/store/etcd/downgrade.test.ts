import { expect, test } from "vitest";
import { openInMemory } from "../../../src/master/memory/index.ts";
import { EtcdError, etcdCodeOf } from "../../../src/store/etcd/api/index.ts";

test("no version is one to go down to, since an older etcd could not read the member's directory", async () => {
  const { api, stop } = await openInMemory();
  try {
    for (const action of ["validate", "enable"] as const)
      await expect(api.downgrade({}, { action, version: "3.6.0" })).rejects.toMatchObject({
        code: "invalidDowngradeTarget",
        message: expect.stringContaining("; no older etcd reads this data directory: save a snapshot"),
      });
    for (const version of ["3.9", "3.5", "2.0.0"])
      await expect(api.downgrade({}, { action: "validate", version })).rejects.toThrow(/invalid downgrade target version$/);
    expect((await api.downgrade({}, { action: "cancel", version: "" })).version).toBe("3.7");
  } finally {
    await stop();
  }
});

test("an error is known by its text, also with more behind it", () => {
  const error = new EtcdError("invalidDowngradeTarget", { more: "do this; then that" });
  expect([etcdCodeOf(error.message), etcdCodeOf("etcdserver: no such text; x")]).toEqual(["invalidDowngradeTarget", undefined]);
});
