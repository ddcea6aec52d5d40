import { expect, onTestFinished, test, vi } from "vitest";
import { findHealthProblems, HEALTH_VARIABLE } from "../../../src/cluster/control/index.ts";
import { serveContainerHealth } from "../../../src/master/process/container-health.ts";
import type { Served } from "../../../src/master/process/http.ts";

test("a master with an API reports its store's health only once the API has started", async () => {
  vi.stubEnv(HEALTH_VARIABLE, "1");
  onTestFinished(() => void vi.unstubAllEnvs());
  const store = { member: { mvcc: { alarms: () => [{ alarm: "nospace" }] } } } as unknown as Served;
  let startApi = (): void => {};
  const apiReady = new Promise<void>((resolve) => {
    startApi = resolve;
  });
  const server = await serveContainerHealth(store, apiReady);
  // Only Linux has abstract sockets.
  if (process.platform !== "linux") return expect(server).toBeUndefined();
  onTestFinished(() => server?.stop());
  expect(await findHealthProblems()).toEqual([`process ${process.pid}: the API is starting`]);
  startApi();
  expect(await findHealthProblems()).toEqual([`process ${process.pid}: ALARM NOSPACE`]);
});
