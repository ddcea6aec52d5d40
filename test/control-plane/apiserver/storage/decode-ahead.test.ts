import { expect, test } from "vitest";
import { CachedObject, decodeAhead } from "../../../../src/control-plane/apiserver/storage/index.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";
import type { Clock } from "../../../../src/lib/host/index.ts";

test("a thousand objects are decoded once each, and others have their turn in between", async () => {
  let [now, turns, decoded] = [0, 0, 0];
  const clock: Clock = {
    monotonicMs: () => now,
    wallMs: () => now,
    after: () => ({ cancel: () => {} }),
    soon: (run) => {
      turns++;
      setImmediate(run);
    },
  };
  const decode = (value: Uint8Array): KubeObject => {
    now++;
    decoded++;
    return JSON.parse(Buffer.from(value).toString());
  };
  const value = Buffer.from(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "p" } }));
  const items = Array.from({ length: 1_000 }, (_, i) => new CachedObject({ key: `k${i}`, value, revision: i }));
  await decodeAhead(items, decode, clock);
  expect([decoded, turns]).toEqual([1_000, 100]);
  await decodeAhead(items, decode, clock);
  expect([decoded, turns]).toEqual([1_000, 100]);
});
