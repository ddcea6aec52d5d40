import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ApiServers } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { ApiServerTracker } from "../../../src/node/process/masters.ts";
import { openApiRelay } from "../../../src/node/process/traffic/api-relay.ts";
import { openSecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

const [FRONT, GIVEN, LISTED] = ["https://192.0.2.50:6443", "https://192.0.2.100:6443", "https://192.0.2.1:6443"];

test("a node learns the masters' addresses and their front, and knows them at its next start", async () => {
  const directory = mkdtempSync(join(tmpdir(), "trimast-masters-"));
  const api = await openSecureApi({ advertise: { ip: "192.0.2.50", port: 6443, scope: "shared", own: { ip: "192.0.2.1", port: 6443 } } });
  // The client is in this process: none of these addresses is dialed.
  const parts = { client: api.as("admin", ["system:masters"]), clock: createNodeClock(), random: seededRandom(1), log: SILENT };
  const [masters, local] = [new ApiServerTracker(GIVEN, directory), new ApiServerTracker("https://127.0.0.1:6443")];
  const following = [local.watchEndpoints(parts), masters.watchEndpoints(parts)];
  onTestFinished(async () => {
    await Promise.all(following.map((one) => one.stop()));
    await api.stop();
    rmSync(directory, { recursive: true });
  });
  await until("it has learned", () => masters.servers.all.includes(LISTED));
  expect(local.servers.others).toEqual([]);
  expect(new ApiServerTracker(GIVEN, directory).servers.all).toEqual([GIVEN, LISTED, FRONT]);
  expect(new ApiServerTracker("https://192.0.2.200:6443", directory).servers.others).toEqual([]);
  writeFileSync(join(directory, "masters.json"), "{");
  expect(new ApiServerTracker(GIVEN, directory).servers.all).toEqual([GIVEN]);
});

async function master(name: string) {
  const server = createServer((socket) =>
    socket
      .on("error", () => {})
      .resume()
      .write(name),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, close: () => server.close() };
}

test("pods reach the master that the node has chosen, or the next, and lose connections to the one it left", async () => {
  const [m1, m2] = [await master("m1"), await master("m2")];
  const servers = new ApiServers(m1.url, [m2.url]);
  const relay = await openApiRelay({ network: machineNetwork(), address: "127.0.0.1", servers });
  onTestFinished(() => relay.close());
  const dial = async () => {
    const socket = connect(relay.port, "127.0.0.1").on("error", () => {});
    onTestFinished(() => void socket.destroy());
    return { socket, name: String((await once(socket, "data"))[0]) };
  };
  const before = await dial();
  await servers.doubt(m1.url, "silent", async () => ({ ready: m2.url, unready: [], silent: [m1.url] }));
  await until("the old connection has ended", () => before.socket.destroyed);
  const after = await dial();
  m2.close();
  expect([before.name, after.name, (await dial()).name]).toEqual(["m1", "m2", "m1"]);
});
