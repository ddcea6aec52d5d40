import { describe, expect, test } from "vitest";
import { Crowds } from "../../../../src/control-plane/apiserver/registry/crowds.ts";
import { CROWDS_MAX } from "../../../../src/control-plane/apiserver/registry/limits.ts";
import type { JsonObject } from "../../../../src/kube/meta/index.ts";

const spec = (image: string): JsonObject => ({ containers: [{ name: "c", image, resources: { requests: { cpu: "1" } } }], hostPID: true });

describe("what objects of one template have alike", () => {
  test("is one value, which nobody can change any more", () => {
    const crowds = new Crowds<JsonObject>();
    const first = crowds.share(spec("a"));
    expect(crowds.share(spec("b"))).toEqual(spec("b"));
    expect(crowds.share(spec("a"))).toBe(first);
    expect(() => Object.assign(((first["containers"] as JsonObject[])[0] as JsonObject)["resources"] as JsonObject, { x: 1 })).toThrow(
      TypeError,
    );
  });

  test("differs where its text does: in the order of keys, in one more field, in a list's end", () => {
    const crowds = new Crowds<JsonObject>();
    const first = crowds.share(spec("a"));
    const { containers, hostPID } = spec("a") as { containers: JsonObject[]; hostPID: boolean };
    for (const other of [
      { hostPID, containers },
      { containers, hostPID, hostIPC: true },
      { containers: [...containers, {}], hostPID },
      { containers },
    ])
      expect(crowds.share(structuredClone(other))).not.toBe(first);
  });

  test("is forgotten behind other templates", () => {
    const crowds = new Crowds<JsonObject>();
    const first = crowds.share(spec("a"));
    for (let i = 0; i < CROWDS_MAX; i++) crowds.share(spec(`other${i}`));
    expect(crowds.share(spec("a"))).not.toBe(first);
  });
});
