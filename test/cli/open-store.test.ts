// Tier quick: it is cheap for its folder.
import { expect, test } from "vitest";
import { withOpenStore } from "../../src/operations/up/listen.ts";

const open = (...clientUrls: readonly string[]) =>
  withOpenStore({ masters: [{ name: "m1", clientUrls }] } as never, { listen: undefined, openStore: "0.0.0.0" });

test("--open-store is refused for a master without a client port", () => {
  expect(() => open("unix://m1.sock")).toThrow("cannot open m1");
  expect(open("unix://m1.sock", "http://127.0.0.1:2379").storeBindHost).toBe("0.0.0.0");
});
