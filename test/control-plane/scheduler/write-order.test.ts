import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { SchedulerApi } from "../../../src/control-plane/scheduler/api.ts";

test.each([
  ["the scheduler", "resolve"],
  ["the scheduler", "reject"],
  ["an extender", "resolve"],
] as const)("a binding by %s waits until the patches of its own pod %s", async (by, ending) => {
  const patches: Record<typeof ending, () => void>[] = [];
  const bound: string[] = [];
  const unread = {
    patch: () => new Promise<void>((resolve, reject) => patches.push({ resolve, reject })),
    subresource: async (_: string, name: string) => bound.push(name),
  };
  const api = new SchedulerApi({ client: { resource: () => ({ unread }) } } as never);
  const pod = (name: string) => ({ name, uid: name, namespace: "default" }) as never;
  const [own, other] = [pod("own"), pod("other")];
  const extender = by === "an extender" ? { bind: async () => void bound.push("extended") } : undefined;
  const all = Promise.allSettled([api.nominate(own, "n"), api.clearNomination(own), api.bind(own, "n", extender), api.bind(other, "n")]);
  patches[1]?.[ending]();
  await turn();
  expect(bound).toEqual(["other"]);
  patches[0]?.[ending]();
  await all;
  expect(bound).toEqual(["other", extender ? "extended" : "own"]);
});
