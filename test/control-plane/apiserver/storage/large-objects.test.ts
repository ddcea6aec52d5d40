import { expect, test } from "vitest";
import { CachedObject } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { LargeObjects } from "../../../../src/control-plane/apiserver/storage/large-objects.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";

test("a large object that was decoded is forgotten after a while, a small one stays", () => {
  const timers: (() => void)[] = [];
  const large = new LargeObjects({
    after: (_ms, run) => {
      timers.push(run);
      return { cancel: () => {} };
    },
  });
  let decoded = 0;
  const decode = (value: Uint8Array): KubeObject => {
    decoded++;
    return JSON.parse(Buffer.from(value).toString());
  };
  const objects = [100, 100_000].map((length, i) => {
    const value = Buffer.from(
      JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata: { name: "s" }, data: { a: "x".repeat(length) } }),
    );
    return new CachedObject({ key: `k${i}`, value, revision: i }, undefined, { large });
  });
  const read = (): number => {
    for (const object of objects) object.object(decode);
    return decoded;
  };
  expect([read(), read()]).toEqual([2, 2]);
  for (let i = 0; i < 2; i++) timers.shift()?.();
  expect(timers).toEqual([]);
  expect(read()).toBe(3);
});
