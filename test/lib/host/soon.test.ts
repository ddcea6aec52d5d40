import { describe, expect, test } from "vitest";
import { inTurn, whenAvailable } from "../../../src/lib/host/index.ts";

describe("what may be at hand", () => {
  test("is gone on with at once, and else when it comes", async () => {
    expect(whenAvailable(1, (n) => n + 1)).toBe(2);
    expect(await whenAvailable(Promise.resolve(1), (n) => n + 1)).toBe(2);
  });
});

describe("asking one after another", () => {
  const asked: number[] = [];
  const later = (n: number) => async (): Promise<void> => {
    await Promise.resolve();
    asked.push(n);
  };
  const now = (n: number) => (): void => void asked.push(n);

  test("takes no time where all answer at once", () => {
    asked.length = 0;
    expect(inTurn([now(1), now(2)], (ask) => ask())).toBeUndefined();
    expect(asked).toEqual([1, 2]);
  });
  test("keeps the order where some answer later", async () => {
    asked.length = 0;
    await inTurn([now(1), later(2), now(3), later(4), now(5)], (ask) => ask());
    expect(asked).toEqual([1, 2, 3, 4, 5]);
  });
  test("ends with the first refusal", async () => {
    asked.length = 0;
    const refuse = async (): Promise<void> => Promise.reject(new Error("no"));
    await expect(inTurn([later(1), refuse, now(3)], (ask) => ask())).rejects.toThrow("no");
    expect(asked).toEqual([1]);
  });
});
