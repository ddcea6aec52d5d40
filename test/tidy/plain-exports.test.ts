import { transform } from "esbuild";
import { expect, test } from "vitest";
import { plainExportsFooter } from "../../scripts/plain-exports.ts";

async function load(text: string): Promise<{ value: unknown; change(): void }> {
  const { code } = await transform(text, { format: "cjs" });
  const module = { exports: {} };
  new Function("module", code + plainExportsFooter(text))(module);
  return module.exports as { value: unknown; change(): void };
}
const moduleWith = (statement: string): string => `var a = 1; function change() { ${statement} } export { a as value, change };`;

test.each(["a = 2", "a++", "++a", "a **= 0; a += 1", "a &&= 2", "[a] = [2]", "({ b: [a = 2] } = { b: [] })", "for (a of [2]);"])(
  "other parts see an export change by %s",
  async (statement) => {
    const part = await load(moduleWith(statement));
    part.change();
    expect(part.value).toBe(2);
  },
);

test.each(["", "a.b = 2", "'a = 2'", "a === 2"])("an export is a plain property beside %j", async (statement) => {
  expect(Object.getOwnPropertyDescriptor(await load(moduleWith(statement)), "value")).toMatchObject({ value: 1 });
});

test("a name that is passed on from another part stays a getter", () => {
  expect(plainExportsFooter('import { a } from "./other.js"; export { a };')).toContain("get a()");
});

test.each(["export default 1;", "export let a = 1;", 'export * from "a";'])("the build fails on %s", (text) => {
  expect(() => plainExportsFooter(text)).toThrow("a bundle must export its names in a plain list");
});
