import { expect, onTestFinished, test } from "vitest";
import { counter } from "../../../src/lib/base/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { StatusServer } from "../../../src/networking/proxy/status-server.ts";
import { silent } from "../../kube/client/scripted.ts";

async function serve(port = 0) {
  const families = () => [counter("kubeproxy_sync_proxy_rules_service_changes_total", "Changes", 3)];
  const server = new StatusServer({ network: machineNetwork(), log: silent, mode: "nftables", families });
  onTestFinished(() => server.close());
  await server.open(port);
  return server;
}

test.each([
  ["/proxyMode", 200, /^nftables$/],
  ["/metrics?x=1", 200, /^kubeproxy_sync_proxy_rules_service_changes_total 3$/m],
  ["/healthz", 200, /^ok$/],
  ["/configz", 404, /not found/],
])("%s is answered with %d", async (path, code, text) => {
  const response = await fetch(`http://127.0.0.1:${(await serve()).port}${path}`);
  expect([response.status, await response.text()]).toEqual([code, expect.stringMatching(text)]);
});

// macOS does not configure 127.0.0.2 on its loopback interface.
test.skipIf(process.platform === "darwin")("other addresses of the machine do not answer", async () => {
  await expect(fetch(`http://127.0.0.2:${(await serve()).port}/metrics`)).rejects.toMatchObject({ cause: { code: "ECONNREFUSED" } });
});

test("a node whose port is taken goes on without it", async () => {
  expect((await serve((await serve()).port)).port).toBeUndefined();
});
