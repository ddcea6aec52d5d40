// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { SILENT } from "../../../src/lib/host/index.ts";
import { Driver, VOLUME_DRIVERS } from "../../../src/node/csi/driver.ts";
import { PluginRegistry } from "../../../src/node/plugins/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { until } from "../../kit/until.ts";
import { TestDriver } from "./driver.ts";

let root: string;
const driver = new TestDriver();
beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "csi-"));
  await driver.start(root);
});
afterEach(() => {
  vi.restoreAllMocks();
  driver.stop();
  rmSync(root, { recursive: true });
});

test("a driver that went is told about again while the API does not answer", async () => {
  const clock = new MovableClock();
  const told: (readonly string[])[] = [];
  let failures = 0;
  const registry = new PluginRegistry({
    kind: VOLUME_DRIVERS,
    ...{ clock, log: SILENT, folder: join(root, "plugins_registry") },
    changed: async (drivers) => {
      if (drivers.length === 0 && failures++ === 0) throw new Error("no master answers");
      told.push(drivers.map(({ name }) => name));
    },
  });
  await registry.start();
  await until("the driver is registered", () => told.length === 1);
  rmSync(join(root, "plugins_registry/folders.sock"));
  await until("the API was asked", () => failures === 1);
  await until("it is asked again", () => {
    clock.advance(10_000);
    return told.length === 2;
  });
  registry.stop();
  expect(told).toEqual([[driver.name], []]);
});

test("a driver that answers when the node has stopped is closed, and not told of", async () => {
  const changed = vi.fn(async () => {});
  const registry = new PluginRegistry({
    kind: VOLUME_DRIVERS,
    clock: new MovableClock(),
    log: SILENT,
    folder: join(root, "plugins_registry"),
    changed,
  });
  const open = Driver.open.bind(Driver);
  let close: unknown;
  vi.spyOn(Driver, "open").mockImplementation(async (...args) => {
    const opened = await open(...args);
    close = vi.spyOn(opened, "close");
    registry.stop();
    return opened;
  });
  await registry.start();
  await until("the driver answers", () => close !== undefined);
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(close).toHaveBeenCalledOnce();
  expect(changed).not.toHaveBeenCalled();
});
