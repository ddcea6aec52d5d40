import { expect, test } from "vitest";
import { EncodedForms } from "../../../../src/control-plane/apiserver/storage/encoded-forms.ts";
import { CachedObject } from "../../../../src/control-plane/apiserver/storage/index.ts";

test("objects are encoded once for each form and schema, within the budget and until the time is over", () => {
  const timers: (() => void)[] = [];
  const clock = { after: (_ms: number, run: () => void) => ({ cancel: () => {}, index: timers.push(run) }) };
  const forms = new EncodedForms(clock, 25_000);
  const objects = Array.from({ length: 3 }, (_, i) => new CachedObject({ key: `/${i}`, revision: i, value: new Uint8Array() }));
  const [schema, otherSchema] = [() => ({}) as never, () => ({}) as never];
  /** Lists the objects, and returns how many had to be encoded. */
  const list = (decode: typeof schema, name: string): number => {
    let encoded = 0;
    for (const object of objects) {
      const encode = () => {
        encoded++;
        return new Uint8Array(10_000).fill(object.revision);
      };
      expect(forms.form(decode, name).get(object, encode)[0]).toBe(object.revision);
    }
    return encoded;
  };
  expect([list(schema, "a"), list(schema, "a"), list(schema, "a")]).toEqual([3, 1, 1]);
  expect([list(schema, "b"), list(otherSchema, "a")]).toEqual([3, 3]);
  expect(timers).toHaveLength(1);
  timers[0]?.();
  expect([list(schema, "b"), list(schema, "b"), list(schema, "a")]).toEqual([3, 1, 3]);
});
