import { expect, test } from "vitest";
import { AGAIN_MS, OpenPorts } from "../../../src/networking/proxy/open-ports.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { silent } from "../../kube/client/scripted.ts";

test("ports stay closed when services are applied after the proxy stopped", () => {
  const opened: number[] = [];
  const ports = new OpenPorts({
    clock: new MovableClock(),
    log: silent,
    failure: "",
    open: async (port) => {
      opened.push(port);
      return { port, close: () => {} };
    },
  });
  ports.set([1]);
  ports.close();
  ports.set([1, 2]);
  expect(opened).toEqual([1]);
});

const settled = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

test("a port that another program has is told once, and opens when that program ends", async () => {
  const clock = new MovableClock();
  const taken = new Set([30_080]);
  const [open, failures] = [new Set<number>(), [] as number[]];
  const ports = new OpenPorts({
    clock,
    log: silent,
    failure: "",
    failed: (port) => void failures.push(port),
    open: async (port) => {
      if (taken.has(port)) throw new Error("taken");
      open.add(port);
      return { port, close: () => void open.delete(port) };
    },
  });
  ports.set([30_080, 30_081]);
  for (let i = 0; i < 2; i++) {
    await settled();
    clock.advance(AGAIN_MS);
  }
  await settled();
  expect([[...open], failures]).toEqual([[30_081], [30_080]]);
  taken.clear();
  clock.advance(AGAIN_MS);
  await settled();
  expect([...open]).toEqual([30_081, 30_080]);
  ports.close();
  await settled();
  expect([...open]).toEqual([]);
});
