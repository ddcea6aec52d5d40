// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { Driver } from "../../../src/node/csi/driver.ts";
import { DriverRoom } from "../../../src/node/csi/room.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { openSecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";
import { TestDriver } from "./driver.ts";

test("a driver is asked for its limit of volumes again as often as its nodeAllocatableUpdatePeriodSeconds says", async () => {
  const root = mkdtempSync(join(tmpdir(), "csi-"));
  const running = new TestDriver();
  await running.start(root);
  const api = await openSecureApi();
  const client = api.as("root", ["system:masters"]);
  const clock = new MovableClock();
  const driver = await Driver.open(running.name, join(root, "plugins/csi.sock"));
  const told: number[] = [];
  const room = new DriverRoom({
    ...{ client, clock, log: SILENT, drivers: () => [driver] },
    changed: async () => void told.push(driver.node.volumesMax),
  });
  onTestFinished(async () => {
    room.stop();
    driver.close();
    running.stop();
    await api.stop();
    rmSync(root, { recursive: true });
  });
  const asked = (): number => running.calls.filter(([name]) => name === "nodeGetInfo").length;
  const spec = { attachRequired: false, nodeAllocatableUpdatePeriodSeconds: 30 };
  await client.resource(RESOURCES.csiDrivers).create({ metadata: { name: running.name }, spec } as never);
  room.start();
  running.volumesMax = 5;
  const before = asked();
  await until("it is asked again", () => {
    clock.advance(10_000);
    return told.length > 0;
  });
  expect(told).toEqual([5]);
  expect(asked()).toBe(before + 1);
});
