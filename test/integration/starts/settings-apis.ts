// The cases of settings.test.ts for the standalone API servers, the embedded store and `startCluster`.
import { rmSync } from "node:fs";
import { resolve } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { updateClusterFile } from "../../../src/cluster/directory/index.ts";
import { DEFAULT_STORE } from "../../../src/cluster/settings/index.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { connect, open } from "../../../src/library/entries/kv.ts";
import { startCluster } from "../../../src/testing/cluster/index.ts";
import { Workshop } from "../../kit/command-line.ts";
import { type Caller, call, Launched } from "../../kit/envtest.ts";
import { freePorts } from "../../kit/ports.ts";
import { until } from "../../kit/until.ts";
import { kubeApiserverFlags } from "./api-kit.ts";

const PROGRAM = process.env["TRIMAST_CLI"] ?? resolve(import.meta.dirname, "../../../dist/trimast.js");
const apiVersion = "apiserver.config.k8s.io/v1";
const aescbc = { keys: [{ name: "one", secret: Buffer.alloc(32, 1).toString("base64") }] };
const FILES = {
  encryption: { apiVersion, kind: "EncryptionConfiguration", resources: [{ resources: ["secrets"], providers: [{ aescbc }] }] },
  authentication: { apiVersion, kind: "AuthenticationConfiguration", anonymous: { enabled: false } },
  policy: { apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [{ level: "Metadata", resources: [{ resources: ["secrets"] }] }] },
};

function workshop(): Workshop {
  const shop = new Workshop();
  onTestFinished(() => shop.close());
  return shop;
}

interface Place {
  readonly shop: Workshop;
  readonly storePort: number;
  readonly port: number;
}
/** Selects the settings to configure: "access" sets authentication and admission, and "all" adds encryption and audit logging. */
type Level = "none" | "access" | "all";
interface Server {
  /** Puts the settings in place, and returns the command line. */
  configure(place: Place, level: Level): readonly string[];
  admin(shop: Workshop): Caller;
  readonly readyLine: string;
  /** A flag that belongs to the other API server command, and that this one must reject. */
  readonly misplaced: string;
}
const auditLogOf = (port: number): string => `d/audit-127.0.0.1-${port}.log`;

const KUBE_APISERVER: Server = {
  configure: ({ shop, storePort, port }, level) => {
    const access = [`--authentication-config=${shop.path("authentication")}`, "--disable-admission-plugins=NamespaceLifecycle"];
    const audit = [`--audit-policy-file=${shop.path("policy")}`, `--audit-log-path=${shop.path(auditLogOf(port))}`];
    const all = [...access, ...audit, `--encryption-provider-config=${shop.path("encryption")}`];
    return ["kube-apiserver", ...kubeApiserverFlags(shop.directory, storePort, port), ...{ none: [], access, all }[level]];
  },
  admin: (shop) => ({ ca: shop.read("apiserver.crt"), headers: { authorization: "Bearer admin" } }),
  readyLine: "serving securely",
  misplaced: "--etcd-endpoints",
};
const APISERVER: Server = {
  configure: ({ shop, storePort, port }, level) => {
    const access = { authenticationConfig: shop.path("authentication"), disableAdmissionPlugins: ["NamespaceLifecycle"] };
    const all = { ...access, auditPolicy: shop.path("policy"), encryptionConfig: shop.path("encryption") };
    const spec = { name: "test", masters: [], store: DEFAULT_STORE, ...{ none: {}, access, all }[level] };
    updateClusterFile(shop.path("d"), () => ({ formatVersion: 1, masters: [], origin: "test", spec }));
    return ["apiserver", "--data-dir", shop.path("d"), `--etcd-endpoints=http://127.0.0.1:${storePort}`, `--listen=127.0.0.1:${port}`];
  },
  admin: (shop) => ({ ca: shop.read("d/pki/ca.crt"), cert: shop.read("d/pki/admin.crt"), key: shop.read("d/pki/admin.key") }),
  readyLine: "answers at",
  misplaced: "--encryption-provider-config",
};

async function preparePlace() {
  const shop = workshop();
  for (const [name, content] of Object.entries(FILES)) shop.write(name, JSON.stringify(content));
  const [storePort = 0, port = 0] = await freePorts(2);
  const store = await open({ dataDir: shop.path("store"), listen: `127.0.0.1:${storePort}` });
  onTestFinished(() => store.close());
  return { shop, store, storePort, port };
}

/** Runs the server for two requests: one without credentials, and a Secret for a namespace that does not exist. */
async function statusCodes(server: Server, place: Place, level: Level): Promise<readonly number[]> {
  const running = new Launched(process.execPath, [PROGRAM, ...server.configure(place, level)]);
  try {
    await running.logs(server.readyLine);
    const admin = server.admin(place.shop);
    const anonymous = await call(place.port, { ca: admin.ca }, "GET /version");
    const created = await call(place.port, admin, "POST /api/v1/namespaces/absent/secrets", { metadata: { name: level } });
    return [anonymous.code, created.code];
  } finally {
    await running.stop();
  }
}

const hasEffect = (server: Server) => () =>
  test("encryption, audit, authentication and admission apply; a missing file and a foreign flag are refused", async () => {
    const place = await preparePlace();
    const { shop, store, port } = place;
    expect(await statusCodes(server, place, "all")).toEqual([401, 201]);
    expect((await store.get("/registry/secrets/absent/all"))?.text).toContain("k8s:enc:aescbc:v1:one:");
    expect(shop.read(auditLogOf(port))).toContain("/namespaces/absent/secrets");
    const args = server.configure(place, "all");
    expect(await shop.run([...args, `${server.misplaced}=x`])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(server.misplaced),
    });
    rmSync(shop.path("encryption"));
    expect(await shop.run(args)).toMatchObject({ code: 2, stderr: expect.stringContaining(shop.path("encryption")) });
  });

const isGone = (server: Server) => () =>
  test("authentication and admission return to their defaults", async () => {
    const place = await preparePlace();
    expect(await statusCodes(server, place, "access")).toEqual([401, 201]);
    expect(await statusCodes(server, place, "none")).toEqual([200, 404]);
  });

function captureWarnings(): () => string {
  const spy = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  return () => spy.mock.calls.map(([text]) => text).join("\n");
}

export const EFFECT = {
  "kube-apiserver": hasEffect(KUBE_APISERVER),
  apiserver: hasEffect(APISERVER),
  kv: () =>
    test("listen and history apply; unknown and misplaced options are named", async () => {
      const dataDir = workshop().path("store");
      const tls = { certFile: "c", keyFile: "k", trustedCaFile: "ca" };
      for (const [name, value] of Object.entries({ name: "a", join: true, tls, history: "soon" }))
        await expect(open({ dataDir, [name]: value })).rejects.toThrow(`options.${name}`);
      await expect(open({ history: "1h" } as never)).rejects.toThrow("dataDir");
      await expect(open({ dataDir, history: "1h", quota: 1 } as never)).rejects.toThrow("quota");
      await expect(open({ dataDir, endpoints: [] } as never)).rejects.toThrow("endpoints");
      await using store = await open({ dataDir, listen: "127.0.0.1:0", history: "100ms" });
      await using remote = connect({ endpoints: [`127.0.0.1:${store.clientPorts[0]}`] });
      const revision = await remote.kv.put("a", "1");
      await remote.kv.put("a", "2");
      const read = async () => String(await store.api.range({}, { key: "a", revision }).catch((error: Error) => error));
      await until("the first value is compacted", async () => (await read()).includes("compacted"));
    }),
  startCluster: () =>
    test("masters, nodes and the time apply; unknown and misplaced options are named", async () => {
      const warnings = captureWarnings();
      for (const [name, value] of Object.entries({ masters: 7, loops: ["none"], apply: "file", time: "fast", startsAt: new Date("") }))
        await expect(startCluster({ time: "virtual", [name]: value })).rejects.toThrow(name);
      for (const [name, value] of Object.entries({ encryptionConfig: "file", seed: 1 }))
        await expect(startCluster({ [name]: value })).rejects.toThrow(name);
      await (await startCluster({ stages: [{}] } as never)).stop();
      expect(warnings()).toContain("stages");
      await using cluster = await startCluster({ time: "virtual", startsAt: new Date("2040-06-01"), masters: 3, nodes: 2 });
      expect(cluster.now().getUTCFullYear()).toBe(2040);
      expect((await cluster.client.resource(RESOURCES.nodes).list()).items).toHaveLength(2);
      expect(await cluster.kill("m3")).toBe("m3");
    }),
};

export const TAKEN_OUT = {
  "kube-apiserver": isGone(KUBE_APISERVER),
  apiserver: isGone(APISERVER),
  kv: () =>
    test("without listen, the port is neither open nor advertised", async () => {
      const { shop, store } = await preparePlace();
      const advertised = async ({ api }: typeof store) => (await api.memberList({}, { linearizable: true })).members[0]?.clientUrls.length;
      await until("the port is advertised", async () => (await advertised(store)) === 1);
      await store.close();
      await using again = await open({ dataDir: shop.path("store") });
      expect(again.clientPorts).toEqual([]);
      await until("no port is advertised", async () => (await advertised(again)) === 0);
    }),
  startCluster: () =>
    test("a clone without loops runs no controllers", async () => {
      await using original = await startCluster({ time: "virtual", loops: true });
      await using clone = await original.clone();
      const accountsOfNewNamespace = async ({ client, advance }: typeof original) => {
        await client.apply("apiVersion: v1\nkind: Namespace\nmetadata: { name: fresh }\n");
        await advance("1m");
        const { items } = await client.resource(RESOURCES.serviceAccounts).list();
        return items.filter(({ metadata }) => metadata.namespace === "fresh").length;
      };
      expect([await accountsOfNewNamespace(original), await accountsOfNewNamespace(clone)]).toEqual([1, 0]);
    }),
};
