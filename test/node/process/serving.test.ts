// Tier change: it is too slow for the quick tier.
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { type Node, RESOURCES } from "../../../src/kube/api/index.ts";
import { readKubeconfig } from "../../../src/kube/client/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { createBootstrapToken } from "../../../src/node/process/index.ts";
import { ServingCertificate } from "../../../src/node/process/serving.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";

const DAY_MS = 24 * 60 * 60_000;
const directory = mkdtempSync(join(tmpdir(), "serving-"));
let cluster: TestCluster;
let ca: string;
beforeAll(async () => {
  cluster = await startCluster({ loops: ["controllers"] });
  const kubeconfig = join(directory, "kubeconfig");
  writeFileSync(kubeconfig, (await cluster.https()).kubeconfig);
  ca = readKubeconfig(kubeconfig).ca ?? "";
  // What lets the cluster approve it.
  await createBootstrapToken(readKubeconfig(kubeconfig), {});
  await cluster.client.resource(RESOURCES.nodes).create({ metadata: { name: "n1" } });
});
afterAll(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

/** A start of the node. `fresh`: it gets another certificate than the one that it begins with. */
async function serve(address: string, { fresh }: { readonly fresh: boolean }): Promise<X509Certificate> {
  const addresses = [
    { type: "InternalIP", address },
    { type: "Hostname", address: "n1" },
  ];
  await cluster.client.resource(RESOURCES.nodes).patch("n1", "merge", { status: { addresses } }, { subresource: "status" });
  const client = cluster.as("system:node:n1", ["system:nodes", "system:authenticated"]);
  const serving = new ServingCertificate({ client, clock: createNodeClock(), log: SILENT, name: "n1", address, ca, directory });
  let cert = serving.used.cert;
  const first = cert;
  serving.start((pair) => {
    cert = pair.cert;
  });
  const marks = async (): Promise<string | undefined> =>
    (await cluster.client.resource<Node>(RESOURCES.nodes).get("n1")).metadata.annotations?.["trimast.dev/serving-certificate"];
  await until("it serves with its certificate", async () => (cert !== first) === fresh && (await marks()) === "cluster");
  serving.stop();
  return new X509Certificate(cert);
}

test("a node gets a serving certificate, keeps it, and has another one for a new address and before the old one ends", async () => {
  const own = await serve("192.0.2.7", { fresh: true });
  expect(own.verify(new X509Certificate(ca).publicKey)).toBe(true);
  expect([own.subjectAltName, own.subject]).toEqual(["DNS:n1, IP Address:192.0.2.7", "O=system:nodes\nCN=system:node:n1"]);
  expect((await serve("192.0.2.7", { fresh: false })).serialNumber).toBe(own.serialNumber);
  const moved = await serve("192.0.2.8", { fresh: true });
  expect(moved.subjectAltName).toBe("DNS:n1, IP Address:192.0.2.8");
  const now = Date.now.bind(Date);
  const later = vi.spyOn(Date, "now").mockImplementation(() => now() + 300 * DAY_MS);
  const renewed = await serve("192.0.2.8", { fresh: true }).finally(() => later.mockRestore());
  expect(Date.parse(renewed.validTo)).toBeGreaterThan(Date.parse(moved.validTo));
});
