import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import {
  type ClusterSpec,
  COMPONENTS,
  ConfigError,
  DEFAULT_STORE,
  defaultClusterSpec,
  defaultConfigPath,
  type MastersCount,
  parseDuration,
  ROLES,
  readClusterConfig,
  resolveSpec,
} from "../../src/cluster/settings/index.ts";
import { parseClusterConfig } from "../../src/cluster/settings/parse.ts";
import { COST } from "../../src/master/process/auth/passwords.ts";
import { MEMBER_LIMITS } from "../../src/store/etcd/member/index.ts";

const HEAD = "apiVersion: trimast.dev/v1alpha1\nkind: Cluster\n";
const ONE = "  masters:\n    - name: m1\n      client: 127.0.0.1:2379\n      peer: 127.0.0.1:2380\n";

function refusal(text: string): ConfigError {
  try {
    parseClusterConfig(text, "c.yaml");
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
  throw new Error("it was accepted");
}

describe("cluster configuration", () => {
  test.each([1, 3, 5] as const)("the shipped file for %i says what a start assumes", async (count: MastersCount) => {
    expect(await readClusterConfig(defaultConfigPath(count))).toEqual(defaultClusterSpec(count));
  });

  test.each([
    ["500ms", 100],
    ["800ms", 160],
    ["3s", 200],
  ] as const)("an election timeout of %s alone gets a heartbeat that fits it", (timeout, heartbeatMs) => {
    expect(parseClusterConfig(`${HEAD}spec:\n${ONE}  store:\n    electionTimeout: ${timeout}\n`, "c.yaml").store).toMatchObject({
      heartbeatMs,
    });
  });

  test("early suspicion is refused together with lease reads", () => {
    const store = `${HEAD}spec:\n${ONE}  store:\n    earlySuspicion: true\n`;
    expect(parseClusterConfig(store, "c.yaml").store.earlySuspicion).toBe(true);
    expect(refusal(`${store}    leaseReads: true\n`).message).toContain("cannot be combined with leaseReads");
  });

  test("a server for audit events gets what a policy names, with kube-apiserver's defaults", () => {
    const webhook = "  auditWebhook: { config: hook.yaml, batchThrottleQps: 0.5 }\n";
    expect(parseClusterConfig(`${HEAD}spec:\n${ONE}  auditPolicy: audit.yaml\n${webhook}`, "/etc/c.yaml").auditWebhook).toEqual({
      config: resolve("/etc/hook.yaml"),
      mode: "batch",
      initialBackoffMs: 10_000,
      batchBufferSize: 10_000,
      batchMaxSize: 400,
      batchMaxWaitMs: 30_000,
      batchThrottleEnable: true,
      batchThrottleQps: 0.5,
      batchThrottleBurst: 15,
    });
    expect(refusal(`${HEAD}spec:\n${ONE}${webhook}`).message).toContain("`auditPolicy` is missing");
    expect(refusal(`${HEAD}spec:\n${ONE}${webhook.replace("0.5", "0")}`).message).toContain("write a number above zero");
  });

  test("defaults written out are the member's own, or etcd's", () => {
    expect(DEFAULT_STORE).toMatchObject({
      heartbeatMs: MEMBER_LIMITS.HEARTBEAT_MS,
      electionMs: MEMBER_LIMITS.ELECTION_MS,
      keepEntries: 5_000,
      quotaBytes: 2 * 1024 ** 3,
      requestBytesMax: MEMBER_LIMITS.REQUEST_BYTES_MAX,
      txnOpsMax: MEMBER_LIMITS.TXN_OPS_MAX,
      learnersMax: 1,
      progressNotifyMs: 600_000,
      bcryptCost: COST.normal,
    });
  });

  const wrong = [
    {
      name: "an unknown key names the nearest one",
      text: `${HEAD}spec:\n${ONE}  store:\n    heartbeet: 100ms\n`,
      says: "c.yaml:9:5: unknown key `heartbeet`: did you mean `heartbeat`?",
    },
    {
      name: "a key that is like nothing gets the list",
      text: `${HEAD}spec:\n${ONE}  xyzzyplugh: 1\n`,
      says: "c.yaml:8:3: unknown key `xyzzyplugh`: known keys: masters, store, tls",
    },
    {
      name: "a wrong kind",
      text: "apiVersion: trimast.dev/v1alpha1\nkind: Klaster\n",
      says: "c.yaml:2:7: kind: Klaster: this version reads Cluster",
    },
    {
      name: "a newer version",
      text: "apiVersion: trimast.dev/v2\n",
      says: "c.yaml:1:13: apiVersion: trimast.dev/v2: this version reads trimast.dev/v1alpha1",
    },
    {
      name: "six masters",
      text: `${HEAD}spec:\n${ONE}${"    - { name: m2, client: a:1, peer: a:2 }\n".repeat(5)}`,
      says: "6 masters: a cluster has 1, 3 or 5, and 2 or 4 while it grows",
    },
    {
      name: "an address without a port",
      text: `${HEAD}spec:\n${ONE.replace("127.0.0.1:2380", "localhost")}`,
      says: "c.yaml:7:13: peer: localhost is not host:port",
    },
    {
      name: "an election timeout too near the heartbeat",
      text: `${HEAD}spec:\n${ONE}  store:\n    electionTimeout: 200ms\n`,
      says: "must be at least 5 times heartbeat",
    },
    {
      name: "https without certificates",
      text: `${HEAD}spec:\n${ONE.replace("client: 127", "client: https://127")}`,
      says: "c.yaml:6:15: client: https://127.0.0.1:2379 needs certificates: `spec.tls.client` with `certFile` and `keyFile`, or `auto: true`",
    },
    {
      name: "half a certificate",
      text: `${HEAD}spec:\n${ONE}  tls:\n    client:\n      certFile: a.pem\n`,
      says: "c.yaml:10:7: tls.client needs `certFile` and `keyFile`, or `auto: true`",
    },
    {
      name: "certificates as users of an authority that is not named",
      text: `${HEAD}spec:\n${ONE}  tls:\n    peer: { certFile: a, keyFile: b, clientCertAuth: true }\n`,
      says: "c.yaml:9:54: clientCertAuth needs `trustedCaFile`",
    },
    {
      name: "a key of the other side",
      text: `${HEAD}spec:\n${ONE}  tls:\n    client: { auto: true, allowedNames: [a] }\n`,
      says: "c.yaml:9:27: unknown key `allowedNames`",
    },
    {
      name: "a suite that nobody knows",
      text: `${HEAD}spec:\n${ONE}  tls: { client: { auto: true }, cipherSuites: [ROT13] }\n`,
      says: "cipherSuites: ROT13 is not known",
    },
    {
      name: "versions the wrong way round",
      text: `${HEAD}spec:\n${ONE}  tls: { peer: { auto: true }, minVersion: 1.3, maxVersion: 1.2 }\n`,
      says: "minVersion 1.3 is greater than maxVersion 1.2",
    },
    {
      name: "a role that is none",
      text: `${HEAD}spec:\n${ONE}  roles: [store, kubelet]\n`,
      says: "c.yaml:8:10: roles: store, kubelet: roles are store, apiserver, scheduler, controllers",
    },
    { name: "loops without an API", text: `${HEAD}spec:\n${ONE}  roles: [store, scheduler]\n`, says: "scheduler needs apiserver" },
    { name: "no roles at all", text: `${HEAD}spec:\n${ONE}  roles: []\n`, says: "roles: none: every master has a store" },
    { name: "fewer than no nodes", text: `${HEAD}spec:\n${ONE}  nodes: -1\n`, says: "nodes: -1: a number of hollow nodes up to 20000" },
    {
      name: "a number that the schema does not allow",
      text: `${HEAD}spec:\n${ONE}  store: { bcryptCost: 40 }\n`,
      says: "c.yaml:8:24: bcryptCost: 40: write a number from 4 to 31",
    },
    {
      name: "a list of what is allowed that is empty: nothing, or everything?",
      text: `${HEAD}spec:\n${ONE}  tls: { client: { certFile: a, keyFile: b, allowedHostnames: } }\n`,
      says: "c.yaml:8:63: allowedHostnames: write a list of texts, or leave the key out",
    },
    { name: "a list for one value", text: `${HEAD}spec:\n${ONE}  front: [a, b]\n`, says: "c.yaml:8:10: front: write one value, no list" },
    {
      name: "a master without a port for clients",
      text: `${HEAD}spec:\n  masters: [{ name: m1 }]\n`,
      says: "c.yaml:4:13: a master needs `client`",
    },
    { name: "a key twice", text: `${HEAD}${HEAD}`, says: "c.yaml:3:1" },
    { name: "no YAML", text: "a: [", says: "c.yaml:1:" },
  ];
  test.each(wrong)("$name", ({ text, says }) => {
    expect(refusal(text).message).toContain(says);
  });

  test("editors know the roles and keys of all components", () => {
    const { spec } = (
      JSON.parse(readFileSync("cluster-configs/cluster.schema.json", "utf8")) as {
        readonly properties: { readonly spec: { readonly properties: Readonly<Record<string, { readonly items?: object }>> } };
      }
    ).properties;
    expect(spec.properties["roles"]?.items).toEqual({ enum: ROLES });
    expect(Object.keys(spec.properties)).toEqual(expect.arrayContaining(COMPONENTS.flatMap((c) => c.config)));
  });

  test.each([
    ["allowedHosts: a.example,b.example", { masters: [{ serving: { allowedHosts: ["a.example", "b.example"] } }] }],
    ["allowedOrigins: https://a, https://b", { masters: [{ serving: { allowedOrigins: ["https://a", "https://b"] } }] }],
    ["mirrorOf: docker.io,quay.io", { mirrorOf: ["docker.io", "quay.io"] }],
    ["images: a,b.tar", { images: [resolve("a,b.tar")] }],
    ["backups: { folder: ~/backups }", { backups: { folder: join(homedir(), "backups") } }],
    ["backups: { folder: 2026.10 }", { backups: { folder: resolve("2026.10") } }],
    ["podLogsDir: false", { podLogsDir: "off" }],
    ["store: { token: 0010 }", { store: { token: "0010" } }],
    ["store: { token: 1.10, maxTxnOps: 0x10 }", { store: { token: "1.10", txnOpsMax: 16 } }],
  ])("typed by hand, %s is read as it is meant", (line, spec) => {
    expect(parseClusterConfig(`${HEAD}spec:\n  ${line}\n${ONE}`, "cluster.yaml")).toMatchObject(spec);
  });

  test("a switch is no path", () => expect(refusal(`${HEAD}spec:\n  auditPolicy: true\n${ONE}`).message).toContain("true is no path"));

  test('a cluster that an earlier release founded with token "10" for 0010 keeps that token', () => {
    const [stored, wanted] = ["10", "0010"].map((token) => parseClusterConfig(`${HEAD}spec:\n  store: { token: ${token} }\n${ONE}`, "f"));
    for (const way of ["up", "master"] as const)
      expect(
        resolveSpec({ command: way, isFromFile: true, requested: wanted as ClusterSpec, stored: { spec: stored as ClusterSpec } }).spec
          .store.token,
      ).toBe("10");
  });

  test("origins that are allowed besides our own: an empty key adds none", () => {
    expect(parseClusterConfig(`${HEAD}spec:\n${ONE}  allowedOrigins:\n`, "c.yaml").masters[0]).not.toHaveProperty("serving");
  });

  test("roles, nodes and the scheduler's configuration, whose path is beside the file", () => {
    const said = "  roles: [controllers, store, apiserver]\n  nodes: 5\n  schedulerConfig: scheduler.yaml\n";
    expect(parseClusterConfig(`${HEAD}spec:\n${ONE}${said}`, "/etc/trimast/c.yaml")).toMatchObject({
      roles: ["store", "apiserver", "controllers"],
      nodes: 5,
      schedulerConfig: resolve("/etc/trimast/scheduler.yaml"),
    });
  });

  test("TLS: paths beside the file and with the master's name, https where a side has certificates", () => {
    const tls = `  tls:
    client: { certFile: "{name}.pem", keyFile: "/k/{name}.key", trustedCaFile: ca.pem, clientCertAuth: true, allowedHostnames: [a, b] }
    peer: { auto: true, validityDays: 30 }
    minVersion: 1.3
`;
    const [m1] = parseClusterConfig(`${HEAD}spec:\n${ONE}${tls}`, "/etc/trimast/c.yaml").masters;
    expect(m1).toMatchObject({ clientUrls: ["https://127.0.0.1:2379"], peerUrls: ["https://127.0.0.1:2380"] });
    expect(m1?.tls).toEqual({
      client: {
        kind: "files",
        certFile: resolve("/etc/trimast/m1.pem"),
        keyFile: resolve("/k/m1.key"),
        trustedCaFile: resolve("/etc/trimast/ca.pem"),
        clientCertAuth: true,
        allowedHostnames: ["a", "b"],
      },
      peer: { kind: "auto", days: 30 },
      minVersion: "TLSv1.3",
    });
    const mixed = ONE.replace("client: 127", "client: http://127");
    expect(parseClusterConfig(`${HEAD}spec:\n${mixed}${tls}`, "c.yaml").masters[0]?.clientUrls).toEqual(["http://127.0.0.1:2379"]);
  });

  test("durations add up and refuse what they do not know", () => {
    expect(["100ms", "5s", "1h30m", "1.5s", "5", "5 s", "-1s"].map(parseDuration)).toEqual([
      100,
      5_000,
      5_400_000,
      1_500,
      undefined,
      undefined,
      undefined,
    ]);
  });
});
