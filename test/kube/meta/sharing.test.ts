// Tier change: it is too slow for the quick tier.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { sharing } from "../../../src/kube/meta/index.ts";

const pod = (name: string, phase: string) => ({
  metadata: { name, labels: { app: "web" }, managedFields: [{ manager: "kubelet", fieldsV1: { "f:status": { "f:phase": {} } } }] },
  spec: { containers: [{ name: "c", image: "i" }] },
  status: { phase },
});
/** With keys that objects inherit, and with numbers that compare as equal and are not. */
const json = fc.jsonValue({ depthSize: "medium" }).map((value) => JSON.parse(JSON.stringify({ value, "-0": 0 })) as object);

describe("sharing", () => {
  it("takes the parts that say the same, and leaves what differs", () => {
    const known = pod("a", "Running");
    const given = pod("b", "Pending");
    const shared = sharing(given, known);
    expect(shared).toEqual(pod("b", "Pending"));
    expect(shared.spec).toBe(known.spec);
    expect(shared.metadata.labels).toBe(known.metadata.labels);
    expect(shared.metadata.managedFields).toBe(known.metadata.managedFields);
    expect(shared.status).not.toBe(known.status);
  });
  it("gives what is known where nothing differs", () => {
    const known = pod("a", "Running");
    expect(sharing(pod("a", "Running"), known)).toBe(known);
  });
  it("says what was said, whatever is known, and changes nothing of that", async () => {
    await fc.assert(
      fc.property(json, json, fc.boolean(), (value, other, isAlike) => {
        const known = isAlike ? { ...other, ...structuredClone(value) } : other;
        const [said, knew] = [structuredClone(value), structuredClone(known)];
        expect(sharing(value, known)).toStrictEqual(said);
        expect(known).toStrictEqual(knew);
      }),
      { numRuns: 2_000 },
    );
  });
  it("tells 0 from -0, a field that is missing from an undefined one, and an object from a list", () => {
    expect(Object.is(sharing({ a: -0 }, { a: 0 }).a, -0)).toBe(true);
    expect(Object.keys(sharing({ a: undefined, b: 1 }, { b: 1, c: 2 }))).toEqual(["a", "b"]);
    expect(sharing({ a: [] as unknown }, { a: {} })).toEqual({ a: [] });
  });
  it("takes no prototype for a field", () => {
    const own = JSON.parse('{"a":{"__proto__":{},"constructor":{}}}');
    const shared = sharing(own, JSON.parse('{"a":{}}'));
    expect(Object.keys(shared.a)).toEqual(["__proto__", "constructor"]);
    expect(Object.getOwnPropertyDescriptor(shared.a, "__proto__")?.value).not.toBe(Object.prototype);
  });
  it("leaves values of a class, which show no fields, as they are", () => {
    class Digits {
      readonly #text: string;
      constructor(text: string) {
        this.#text = text;
      }
      toString(): string {
        return this.#text;
      }
    }
    expect(String(sharing({ n: new Digits("1.0") }, { n: new Digits("2.0") }).n)).toBe("1.0");
  });
  it("leaves what is frozen as it is: it is somebody else's", () => {
    const given = Object.freeze({ a: { b: 1 } });
    expect(sharing(given, { a: { b: 1 } })).toBe(given);
  });
});
