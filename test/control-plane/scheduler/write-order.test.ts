import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { SchedulerApi } from "../../../src/control-plane/scheduler/api.js";

test.each(["resolve", "reject"] as const)("a binding waits until the patches of its own pod %s", async (ending) => {
  const patches: Record<typeof ending, () => void>[] = [];
  const bound: string[] = [];
  const unread = {
    patch: () => new Promise<void>((resolve, reject) => patches.push({ resolve, reject })),
    subresource: async (_: string, name: string) => bound.push(name),
  };
  const api = new SchedulerApi({ client: { resource: () => ({ unread }) } } as never);
  const pod = (name: string) => ({ name, uid: name, namespace: "default" }) as never;
  const [own, other] = [pod("own"), pod("other")];
  const all = Promise.allSettled([api.nominate(own, "n"), api.clearNomination(own), api.bind(own, "n"), api.bind(other, "n")]);
  patches[1]?.[ending]();
  await turn();
  expect(bound).toEqual(["other"]);
  patches[0]?.[ending]();
  await all;
  expect(bound).toEqual(["other", "own"]);
});
