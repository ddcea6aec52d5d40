import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { fromKubeconfig, httpsTransport, RestClient } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { makeRequest } from "../../src/lib/pki/index.ts";
import { replaceKey } from "../../src/node/process/identity/credentials.ts";
import { ensureBootstrapKubeconfig, loadNodeCredentials, renewIfDue } from "../../src/node/process/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";

const REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const NODE = "machine-7";

let api: TestApi;
beforeAll(async () => {
  api = await TestApi.start(1, { loops: true });
});
afterAll(() => api.stop());

const transports: { close(): void }[] = [];
afterAll(() => {
  for (const transport of transports) transport.close();
});
function clientOf(options: Parameters<typeof httpsTransport>[0]): RestClient {
  const transport = httpsTransport(options);
  transports.push(transport);
  return new RestClient({ transport, clock: createNodeClock(), userAgent: "kubelet" });
}

/** As a kubelet joins: a request in the name of its node, and the certificate that comes of it. */
async function certificateOf(client: RestClient, node: string): Promise<{ readonly cert: string; readonly key: string }> {
  const { requestPem, keyPem } = makeRequest({ commonName: `system:node:${node}`, organizations: ["system:nodes"] });
  const { metadata } = await client.json<{ metadata: { name: string } }>({
    method: "POST",
    path: REQUESTS,
    body: {
      apiVersion: "certificates.k8s.io/v1",
      kind: "CertificateSigningRequest",
      metadata: { generateName: "node-csr-" },
      spec: {
        request: Buffer.from(requestPem).toString("base64"),
        signerName: "kubernetes.io/kube-apiserver-client-kubelet",
        usages: ["digital signature", "client auth"],
      },
    },
  });
  const cert = await until("the certificate is there", async () => {
    const { status } = await client.json<{ status?: { certificate?: string } }>({ method: "GET", path: `${REQUESTS}/${metadata.name}` });
    return status?.certificate;
  });
  return { cert: Buffer.from(cert, "base64").toString(), key: keyPem };
}

test("a machine with a token gets a certificate, registers its node, renews, and reads nothing of others", async () => {
  const joining = fromKubeconfig(await api.trimast("node", "token", "--ttl", "10m"), { directory: api.directory });
  const bootstrap = clientOf(joining);
  await expect(bootstrap.json({ method: "GET", path: "/api/v1/nodes" })).rejects.toThrow(
    /User "system:bootstrap:[a-z0-9]{6}" cannot list resource "nodes"/,
  );
  const first = await certificateOf(bootstrap, NODE);
  const { server, ca } = joining;
  const kubelet = clientOf({ server, ...(ca === undefined ? {} : { ca }), ...first });
  await kubelet.json({ method: "POST", path: "/api/v1/nodes", body: { apiVersion: "v1", kind: "Node", metadata: { name: NODE } } });
  await kubelet.json({ method: "GET", path: `/api/v1/nodes/${NODE}` });
  await expect(kubelet.json({ method: "GET", path: "/api/v1/secrets" })).rejects.toThrow("can only read namespaced object of this type");
  // The next one it asks for as the node that it is.
  const next = await certificateOf(kubelet, NODE);
  expect(next.cert).not.toBe(first.cert);
});

test("a node buys its certificate with a token once, and comes back with it when the token is gone", async () => {
  const kubeconfig = join(api.directory, "join.kubeconfig");
  writeFileSync(kubeconfig, await api.trimast("node", "token"));
  const options = { kubeconfig, name: "machine-8", directory: join(api.directory, "node") };
  const first = await loadNodeCredentials(options);
  await clientOf(first).json({
    method: "POST",
    path: "/api/v1/nodes",
    body: { apiVersion: "v1", kind: "Node", metadata: { name: "machine-8" } },
  });
  await api.request("DELETE", "/api/v1/namespaces/kube-system/secrets?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken");
  expect(await loadNodeCredentials(options)).toMatchObject({ cert: first.cert, key: first.key });
  // It renews in its own name, while it runs.
  const running = await loadNodeCredentials(options);
  await renewIfDue(running, options, 0.01);
  expect(running.cert).toBe(first.cert);
  await renewIfDue(running, options, 1);
  expect(running.cert).not.toBe(first.cert);
  expect(await loadNodeCredentials(options)).toMatchObject({ cert: running.cert, key: running.key });
  await clientOf(running).json({ method: "GET", path: "/api/v1/nodes/machine-8" });
  // Another name is another node, which the token no longer pays for.
  await expect(loadNodeCredentials({ ...options, name: "machine-9" })).rejects.toThrow("Unauthorized");
});

describe("a node's name", () => {
  const TAKEN = /belongs to another machine.*trimast remove/;
  const machine = (folder: string, name: string) => ({
    kubeconfig: join(api.directory, "names.kubeconfig"),
    name,
    directory: join(api.directory, folder),
  });
  const register = (as: Parameters<typeof clientOf>[0], name: string) =>
    clientOf(as).json({
      method: "POST",
      path: "/api/v1/nodes",
      body: { metadata: { name }, status: { nodeInfo: { kubeletVersion: "v1.36.0" } } },
    });
  beforeAll(async () => writeFileSync(machine("", "").kubeconfig, await api.trimast("node", "token")));

  test("goes to one of two machines that join at the same time, and outlives its Node and its certificate", async () => {
    const twins = [machine("twin-1", "pi"), machine("twin-2", "pi")] as const;
    const outcomes = await Promise.allSettled(twins.map(loadNodeCredentials));
    expect(outcomes.map(({ status }) => status).sort()).toEqual(["fulfilled", "rejected"]);
    const [owner, other] = outcomes[0]?.status === "fulfilled" ? twins : [twins[1], twins[0]];
    await register(await loadNodeCredentials(owner), "pi");
    await api.request("DELETE", "/api/v1/nodes/pi");
    await expect(loadNodeCredentials(other)).rejects.toThrow(TAKEN);
    rmSync(join(owner.directory, "pki/node.crt"));
    await register(await loadNodeCredentials({ ...owner, isJoining: true }), "pi");
  });

  test("is freed by remove, after which the old machine is refused until it is joined again", async () => {
    const [old, next] = [machine("old", "w"), machine("next", "w")];
    const before = await loadNodeCredentials(old);
    await register(before, "w");
    await api.trimast("remove", "w");
    await expect(renewIfDue(before, old, 1)).rejects.toThrow("Unauthorized");
    await expect(register(await loadNodeCredentials(old), "w")).rejects.toThrow("Unauthorized");
    const after = await loadNodeCredentials(next);
    const { key } = after;
    await replaceKey(after, next);
    expect(after.key).not.toBe(key);
    await renewIfDue(after, next, 1);
    await expect(renewIfDue(before, old, 1)).rejects.toThrow("Unauthorized");
    await expect(loadNodeCredentials({ ...old, isJoining: true })).rejects.toThrow(TAKEN);
    // It has no Node yet.
    await api.trimast("remove", "w");
    await register(await loadNodeCredentials({ ...old, isJoining: true }), "w");
    await expect(renewIfDue(after, next, 1)).rejects.toThrow("Unauthorized");
    await expect(renewIfDue(before, old, 1), "a copy of its old key").rejects.toThrow("Unauthorized");
  });

  test("of an earlier release is bound at its first renewal, and no token takes it before", async () => {
    const forget = () => api.request("DELETE", "/api/v1/namespaces/kube-system/configmaps/trimast-node.early");
    const [first, clone] = [machine("early-1", "early"), machine("early-2", "early")];
    const asFirst = await loadNodeCredentials(first).finally(forget);
    const asClone = await loadNodeCredentials(clone).finally(forget);
    await register(asFirst, "early");
    await expect(loadNodeCredentials(machine("early-3", "early"))).rejects.toThrow(TAKEN);
    await renewIfDue(asFirst, first, 1);
    await expect(renewIfDue(asClone, clone, 1)).rejects.toThrow(TAKEN);
  });
});

test("a server and a short token are as good as a file, if they belong together", async () => {
  const [, server = "", token = ""] =
    /^trimast node --server (\S+) --token (\S+) --runtime containers --seccomp-default$/m.exec(
      await api.trimast("node", "token", "--command"),
    ) ?? [];
  const root = join(api.directory, "short");
  const kubeconfig = await ensureBootstrapKubeconfig({ server, token, root });
  expect(await loadNodeCredentials({ kubeconfig, name: "machine-5", directory: root })).toMatchObject({ server });
  // It is there for the next start, also while no master answers.
  expect(await ensureBootstrapKubeconfig({ server, token, root })).toBe(kubeconfig);
  const other = { server, root: join(api.directory, "other") };
  await expect(ensureBootstrapKubeconfig({ ...other, token: token.replace(/.$/, (last) => (last === "0" ? "1" : "0")) })).rejects.toThrow(
    /another authority/,
  );
  await expect(ensureBootstrapKubeconfig({ ...other, token: token.split(":")[0] ?? "" })).rejects.toThrow(/not whole/);
});

test("a token that does not exist is no credential", async () => {
  const { server, ca } = fromKubeconfig(readFileSync(api.kubeconfig, "utf8"), { directory: api.directory });
  const stranger = clientOf({ server, ...(ca === undefined ? {} : { ca }), token: () => "abcdef.0123456789abcdef" });
  await expect(stranger.json({ method: "GET", path: "/api/v1/nodes" })).rejects.toThrow("Unauthorized");
});

test("with --listen the API answers at an address of the machine, and pods are told that one", async ({ skip }) => {
  const address = Object.values(networkInterfaces())
    .flatMap((all) => all ?? [])
    .find((a) => a.family === "IPv4" && !a.internal)?.address;
  if (address === undefined) return skip("this machine has no address but loopback");
  await api.trimast("down");
  await api.trimast("up", "--detach", "--listen", address);
  expect(readFileSync(api.kubeconfig, "utf8")).toContain(`server: https://${address}:`);
  const path = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes";
  const slice = async () => (await TestApi.of(api.directory).request("GET", path)).json() as { endpoints?: { addresses: string[] }[] };
  await until("the service leads there", async () => (await slice()).endpoints?.flatMap((e) => e.addresses).join() === address);
});
