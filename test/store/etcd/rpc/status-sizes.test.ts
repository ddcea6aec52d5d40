import { expect, onTestFinished, test } from "vitest";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { openInMemory } from "../../../../src/master/memory/index.ts";
import { putRequest } from "../../../../src/store/etcd/api/index.ts";

const VALUE_BYTES = 100_000;

test("dbSizeInUse counts history until it is compacted, as in etcd", async () => {
  const store = await openInMemory();
  onTestFinished(() => store.stop());
  const { api } = store;
  for (let i = 0; i < 10; i++) await api.put({}, putRequest({ key: utf8("k"), value: Buffer.alloc(VALUE_BYTES) }));
  const before = await api.status({});
  expect(before.dbSizeInUse).toBeGreaterThan(10 * VALUE_BYTES);
  expect(before.dbSizeInUse).toBe(before.dbSize);

  await api.compact({}, { kind: "compact", revision: before.header.revision, physical: true });
  expect((await api.status({})).dbSizeInUse).toBeLessThan(2 * VALUE_BYTES);
});
