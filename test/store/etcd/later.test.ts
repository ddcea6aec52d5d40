import { expect, test, vi } from "vitest";
import { Later } from "../../../src/store/etcd/api/index.ts";

const heard = () => ({ done: vi.fn(), failed: vi.fn() });

test("an answer is told when it comes, and at once when it was there before", () => {
  const [early, late] = [new Later<number>(), new Later<number>()];
  const [a, b] = [heard(), heard()];
  early.resolve(1);
  early.tell(a);
  late.tell(b);
  expect(b.done).not.toHaveBeenCalled();
  late.resolve(2);
  expect([a.done.mock.calls, b.done.mock.calls]).toEqual([[[1]], [[2]]]);
});

test("changes are made in their order, and what one throws is the answer's error", () => {
  const later = new Later<number>();
  const listener = heard();
  later
    .as((n) => n + 1)
    .as((n) => `${n}`)
    .tell(listener);
  later.resolve(1);
  expect(listener.done).toHaveBeenCalledWith("2");
  const broken = new Later<number>();
  const other = heard();
  broken
    .as(() => {
      throw new Error("no");
    })
    .tell(other);
  broken.resolve(1);
  expect(other.failed).toHaveBeenCalledWith(new Error("no"));
});

test("what was refused or answered at once can still be changed", () => {
  const [answered, refused] = [new Later<number>(), new Later<number>()];
  answered.resolve(1);
  refused.reject(new Error("no"));
  const [a, b] = [heard(), heard()];
  answered.as((n) => n + 1).tell(a);
  refused.as((n) => n + 1).tell(b);
  expect(a.done).toHaveBeenCalledWith(2);
  expect(b.failed).toHaveBeenCalledWith(new Error("no"));
});

test("it can be awaited", async () => {
  const [good, bad] = [new Later<number>(), new Later<number>()];
  setImmediate(() => {
    good.resolve(3);
    bad.reject(new Error("gone"));
  });
  expect(await good).toBe(3);
  await expect(bad).rejects.toThrow("gone");
});

test("it is a promise: many may wait for it, and two of them hear the same", async () => {
  const later = Later.of(4);
  const over = vi.fn();
  expect(await Promise.all([later, later.then((n) => n + 1), later.finally(over)])).toEqual([4, 5, 4]);
  expect(over).toHaveBeenCalledOnce();
  expect(await Later.failed(new Error("no")).catch(String)).toBe("Error: no");
});
