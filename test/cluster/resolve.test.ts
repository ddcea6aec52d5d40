// Tier change: it is too slow for the quick tier.
import { describe, expect, test } from "vitest";
import {
  buildProvenance,
  CLUSTER_WIDE_SETTINGS,
  checkWeakenedSettings,
  defaultClusterSpec,
  listCertificateWarnings,
  mergeSecuritySettings,
  nameInFile,
  PROTECTIONS,
  resolveSpec,
  SERVING,
  type SpecSources,
  throwIfTlsRestrictionsDiffer,
} from "../../src/cluster/settings/index.ts";
import { parseClusterConfig } from "../../src/cluster/settings/parse.ts";

const master = (n: number) => ({ name: `m${n}`, client: `127.0.0.1:70${n}1`, peer: `127.0.0.1:70${n}2`, apiserver: `127.0.0.1:70${n}3` });
const file = (keys: object) =>
  parseClusterConfig(
    JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec: { masters: [master(1)], ...keys } }),
    "/c.yaml",
  );
/** Resolves the settings of one start, and returns them as the next start would read them from cluster.json. */
function start(keys: object, more: Partial<SpecSources> = {}) {
  const resolved = resolveSpec({ command: "up", requested: file(keys), isFromFile: true, ...more });
  const stored = { spec: resolved.spec, provenance: buildProvenance(resolved.spec, resolved) };
  return { ...(JSON.parse(JSON.stringify(stored)) as typeof stored), warnings: resolved.warnings.join("\n") };
}

const FILES = "auditPolicy authenticationConfig authorizationConfig admissionConfig tokenWebhook tracingConfig schedulerConfig images";
const SAMPLES: Record<string, unknown> = {
  ...Object.fromEntries(
    `${FILES} podLogsDir containerLogsDir mirrorOf tlsSan allowedHosts allowedOrigins`.split(" ").map((key) => [key, "x"]),
  ),
  ...{ front: "10.0.0.9:6443", holdFront: true, dashboard: "off", backups: { interval: "1h" }, history: "1m", eventTtl: "1m" },
  shutdownDelay: "1s",
  nodeGroups: [{ count: 1, zone: "a" }],
  ...{ roles: ["store", "apiserver"], nodes: 1, runtime: "containers", containerNodes: 2, seccompDefault: false, allowedUsers: "*" },
  ...{ auditWebhook: { config: "x" }, encryptionReload: true, bootstrapSigner: true, store: { quota: "1Gi" } },
  ...{ enableAdmissionPlugins: "AlwaysPullImages", disableAdmissionPlugins: "PodSecurity" },
};
const BESIDE: Record<string, object> = {
  holdFront: { front: "10.0.0.9:6443" },
  auditWebhook: { auditPolicy: "x" },
  runtime: { nodes: 0 },
};

test("every key has a sample, or a test of its own", () => {
  const keys = Object.keys({ ...CLUSTER_WIDE_SETTINGS, ...SERVING }).map(nameInFile);
  expect(keys.filter((key) => !(key in SAMPLES))).toEqual(["dualStack", "kubernetes", "encryptionConfig"]);
});

test("the release of Kubernetes counts only for the start that it is given to", () => {
  const stored = start({ kubernetes: "1.36" });
  expect(stored.spec.kubernetes).toBe("1.36");
  for (const isFromFile of [true, false]) expect(start({}, { stored, isFromFile }).spec.kubernetes).toBeUndefined();
});

test("--allowed-users keeps the file's other listener settings, and lasts until a file is given again", () => {
  const opened = start({ allowedUsers: 997, allowedHosts: "x" }, { flags: { serving: { allowedUsers: ["*"] } } });
  expect(() => start({}, { stored: start({}), isFromFile: false, flags: { serving: { allowedUsers: ["*"] } } })).not.toThrow();
  const usersAfter = (isFromFile: boolean) => start({}, { stored: opened, isFromFile }).spec.masters[0]?.serving?.allowedUsers;
  expect(opened.spec.masters[0]?.serving).toEqual({ allowedUsers: ["*"], allowedHosts: ["x"] });
  expect([usersAfter(false), usersAfter(true)]).toEqual([["*"], undefined]);
});

describe.each(["up", "master"] as const)("%s", (way) => {
  test.each(Object.entries(SAMPLES))("%s counts while the file has it, and its removal is reported", (key, value) => {
    const rest = BESIDE[key] ?? {};
    const plain = start(rest, { command: way });
    const set = start({ ...rest, [key]: value }, { command: way, stored: plain });
    expect(set.spec).not.toEqual(plain.spec);
    const gone = start(rest, { command: way, stored: set });
    expect(gone.spec).toEqual(plain.spec);
    expect(gone.warnings).toContain(`no longer sets it: ${key}`);
    expect(start(rest, { command: way, stored: gone }).warnings).not.toContain("no longer");
  });

  test.each([
    ["encryptionConfig", "enc.yaml"],
    ["tls", { client: { auto: true } }],
  ])("%s goes only if the file says so", (key, value) => {
    const stored = start({ [key]: value }, { command: way });
    expect(() => start({}, { command: way, stored })).toThrow(`the cluster has ${key}`);
    expect(start({ unset: key }, { command: way, stored }).spec).toEqual(start({}, { command: way }).spec);
  });

  test.each([2, 4])("a file may have %i masters", (length) => {
    const { spec, warnings } = start({ masters: Array.from({ length }, (_, i) => master(i + 1)) }, { command: way });
    expect([spec.masters.length, warnings]).toEqual([
      length,
      expect.stringContaining(way === "up" ? "begin with 1, 3 or 5" : "add another one"),
    ]);
  });

  test("settings of a role that is off are named", () =>
    expect(start({ roles: "store", auditPolicy: "x" }, { command: way }).warnings).toContain(
      "do not have the role apiserver: auditPolicy",
    ));
});

test("a flag is remembered until a file sets or unsets its key", () => {
  const stored = start({}, { stored: start({}, { flags: { nodes: 7, grpcServer: "grpc-js" } }) });
  expect(stored).toMatchObject({ spec: { nodes: 7, masters: [{ serving: { grpcServer: "grpc-js" } }] }, warnings: "" });
  expect(start({ unset: "nodes" }, { stored }).spec.nodes).toBe(3);
  expect(start({}, { stored: start({ nodes: 1 }, { stored }) }).spec.nodes).toBe(3);
});

test("a start without a file changes nothing, also with --masters", () => {
  const stored = start({ ...SAMPLES, tls: { cluster: true } });
  expect(start({}, { stored, requested: defaultClusterSpec(1), isFromFile: false })).toEqual({ ...stored, warnings: "" });
});

test("dualStack cannot be undone, and a file that tries gets a warning", () => {
  const stored = start({ dualStack: true });
  expect(start({}, { stored }).spec.dualStack).toBe(true);
  expect(start({ dualStack: false }, { stored })).toMatchObject({
    spec: { dualStack: true },
    warnings: expect.stringContaining("stays true"),
  });
});

test("to unset an automatic address gets a warning", () => {
  const stored = start({}, { wantsAutoPorts: true });
  expect(start({ unset: "front" }, { stored }).warnings).toContain("spec.unset: front cannot be unset");
});

test("a key cannot be both set and unset, and a misspelt one is refused", () => {
  expect(() => file({ history: "1m", unset: "history" })).toThrow("`history` is also set");
  expect(() => file({ unset: "histroy" })).toThrow("write some of");
});

describe("addresses", () => {
  const moved = { masters: [{ ...master(2), name: "m1" }] };
  test("automatic ports stay, while grants and TLS follow the file", () => {
    const stored = start({ allowedUsers: "*" }, { wantsAutoPorts: true });
    const [m1] = start({ ...moved, allowedUsers: 997, tls: { client: { auto: true } } }, { stored }).spec.masters;
    expect(m1).toMatchObject({ clientUrls: ["https://127.0.0.1:7011"], serving: { allowedUsers: [997] } });
    expect(() => start({ tls: { peer: { auto: true } } }, { stored })).toThrow("was created without TLS between its masters");
  });
  test("fixed ports follow the file, except those of peers", () => {
    const stored = start({});
    expect(start({ masters: [{ ...master(1), client: "127.0.0.1:1" }] }, { stored }).spec.masters[0]?.clientUrls).toEqual([
      "http://127.0.0.1:1",
    ]);
    expect(() => start(moved, { stored })).toThrow("was created with");
  });
  test("ports of unknown origin stay, with a warning until --ports auto is given", () => {
    const { spec } = start({});
    const stored = start(moved, { stored: { spec } });
    expect(stored).toMatchObject({ spec, warnings: expect.stringContaining("--ports auto") });
    expect(start(moved, { stored: start(moved, { stored, wantsAutoPorts: true }) })).toMatchObject({ spec, warnings: "" });
  });
});

describe("a directory of an earlier release", () => {
  const { spec } = start({ tokenWebhook: "x", encryptionConfig: "e" });
  test("keeps values of unknown origin, and names them at each start with a file", () => {
    const stored = start({}, { stored: start({}, { stored: { spec } }) });
    expect(stored.spec).toEqual(spec);
    expect(stored.warnings.split("\n").map((line) => line.split(" ")[0])).toEqual(["encryptionConfig", "tokenWebhook"]);
    expect(start({ unset: "tokenWebhook" }, { stored }).spec.tokenWebhook).toBeUndefined();
  });
  test("starts again with the peers' certificates that 0.4.0 stored beside plain automatic addresses", () => {
    const { masters, ...plain } = start({}).spec;
    const { tls } = start({ tls: { cluster: true } }).spec.masters[0] ?? {};
    const stored = { spec: { ...plain, masters: masters.map((one) => ({ ...one, tls: tls ?? {} })) } };
    const { spec, warnings } = start({ tls: { cluster: true } }, { stored, wantsAutoPorts: true });
    expect([spec.masters[0]?.peerUrls, warnings]).toEqual([masters[0]?.peerUrls, expect.stringContaining("in plain text")]);
  });
  test("does not get the defaults of a new cluster", () => {
    const { seccompDefault: _, nodes: __, ...old } = spec;
    expect(start({}, { stored: { spec: old } }).spec).toEqual(old);
  });
  test("keeps a value that was changed after a rollback", () => {
    const stored = start({ nodes: 1 });
    expect(start({}, { stored: { ...stored, spec: { ...stored.spec, nodes: 9 } } }).spec.nodes).toBe(9);
  });
  test("is guarded against a file of trimast master that lacks its encryption", () => {
    expect(() => start({}, { command: "master", stored: { spec } })).toThrow("the cluster has encryptionConfig");
    expect(start({ unset: "encryptionConfig" }, { command: "master", stored: { spec } }).spec.encryptionConfig).toBeUndefined();
  });
});

describe("the guard of protections", () => {
  /** For each protection, the keys of a file that has it, and of one that weakens it. */
  const CASES: Record<string, readonly [object, object]> = {
    encryptionConfig: [{ encryptionConfig: "x" }, {}],
    tls: [{ tls: { client: { auto: true } } }, {}],
    admissionConfig: [{ admissionConfig: "x" }, {}],
    enableAdmissionPlugins: [{ enableAdmissionPlugins: "AlwaysPullImages" }, { enableAdmissionPlugins: "DenyServiceExternalIPs" }],
    disableAdmissionPlugins: [{}, { disableAdmissionPlugins: "PodSecurity" }],
    auditPolicy: [{ auditPolicy: "x" }, {}],
    auditWebhook: [{ auditPolicy: "x", auditWebhook: { config: "x" } }, { auditPolicy: "x" }],
    authenticationConfig: [{ authenticationConfig: "x" }, {}],
    authorizationConfig: [{ authorizationConfig: "x" }, {}],
    seccompDefault: [{ runtime: "containers" }, { runtime: "containers", seccompDefault: false }],
    allowedUsers: [{ allowedUsers: 997 }, { allowedUsers: "*" }],
    allowedHosts: [{ allowedHosts: "a.test" }, { allowedHosts: "b.test" }],
    allowedOrigins: [{}, { allowedOrigins: "https://a.test" }],
  };
  test("has a case for each row", () => expect(Object.keys(CASES)).toEqual(Object.keys(PROTECTIONS)));

  describe.each(Object.entries(CASES))("%s", (key, [strong, weak]) => {
    const [last, next] = [start(strong), start(weak)];
    test("is not weakened by settings that the user did not name", () => {
      expect(() => checkWeakenedSettings({ previous: last.spec, next: next.spec })).toThrow(`weaken the cluster's ${key}`);
      expect(() => start(weak, { command: "master", stored: last, isBuiltInFile: true })).toThrow(`weaken the cluster's ${key}`);
    });
    test("is weakened by the user's file only with a warning, or with unset", () => {
      const change = () => start(weak, { stored: last }).warnings;
      if (PROTECTIONS[key]?.needsUnset) expect(change).toThrow(`the cluster has ${key}`);
      else expect(change()).toContain(key);
    });
    test("may stay as it is", () => expect(checkWeakenedSettings({ previous: last.spec, next: last.spec })).toEqual([]));
  });

  test("TLS between masters is guarded apart from that of clients", () => {
    const [last, next] = [start({ tls: { cluster: true } }).spec, start({ tls: { client: { auto: true } } }).spec];
    expect(() => checkWeakenedSettings({ previous: last, next, file: {} })).toThrow("the cluster has tls");
  });

  test("seccomp is guarded on machines, whose settings name no runtime", () =>
    expect(start({ seccompDefault: false }, { stored: start({}) }).warnings).toContain("seccompDefault"));

  test.each(Object.entries(CASES))("%s stays on record after one master has run with it", (_, [strong, weak]) => {
    const used = start(strong).spec;
    expect(checkWeakenedSettings({ previous: used, next: mergeSecuritySettings(used, start(weak).spec) })).toEqual([]);
  });

  test("one master's run never weakens the stored settings, nor moves their ports", () => {
    const secure = { tls: { client: { auto: true } } };
    const moved = start({ ...secure, allowedUsers: "*", masters: [{ ...master(2), name: "m1" }] }).spec;
    const [m1] = mergeSecuritySettings(moved, start({}).spec).masters;
    expect([m1?.clientUrls, m1?.serving]).toEqual([["https://127.0.0.1:7011"], undefined]);
    const stored = start({ ...secure, allowedUsers: "*" }).spec;
    expect(checkWeakenedSettings({ previous: stored, next: mergeSecuritySettings(start({}).spec, stored) })).toEqual([]);
  });

  describe("one master's TLS settings, in a directory that keeps its own", () => {
    const files = { certFile: "tls.crt", keyFile: "tls.key", trustedCaFile: "ca.crt" };
    const check = (stored: object | undefined, running: object) => () => {
      const { spec } = start({ tls: running });
      throwIfTlsRestrictionsDiffer(mergeSecuritySettings(spec, start({ tls: stored }).spec), spec, "up");
    };
    test.each([
      ["client.trustedCaFile", { client: { auto: true } }, { client: files }],
      ["peer.trustedCaFile", { peer: files }, { peer: { ...files, trustedCaFile: "new.crt" } }],
      ["peer.trustedCaFile", { peer: { auto: true } }, { peer: files }],
      ["client.crlFile", { client: files }, { client: { ...files, crlFile: "revoked.crl" } }],
      ["client.clientCertAuth", { client: files }, { client: { ...files, clientCertAuth: true } }],
      ["client.allowedHostnames", { client: files }, { client: { ...files, allowedHostnames: ["a"] } }],
      ["peer.allowedNames", { peer: { ...files, allowedNames: ["a", "b"] } }, { peer: { ...files, allowedNames: ["a"] } }],
      ["peer.skipClientSanVerification", { peer: { ...files, skipClientSanVerification: true } }, { peer: files }],
      ["client", { cluster: true, client: { auto: true } }, { cluster: true }],
      ["minVersion", undefined, { client: files, minVersion: "1.3" }],
      ["cipherSuites", { cluster: true }, { cluster: true, cipherSuites: ["TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"] }],
    ])("are refused if the next start would drop tls.%s", (key, stored, running) => {
      expect(check(stored, running)).toThrow(`changes tls.${key} for`);
      expect(check(running, running)).not.toThrow();
    });
    test.each([
      ["turn on client TLS, which is stored", undefined, { client: files }],
      ["reorder names", { peer: { ...files, allowedNames: ["a", "b"] } }, { peer: { ...files, allowedNames: ["b", "a"] } }],
      ["name another certificate", { client: files }, { client: { ...files, certFile: "new.crt" } }],
      ["lack a stored restriction", { client: { ...files, crlFile: "revoked.crl" }, minVersion: "1.3" }, { client: files }],
    ])("may %s", (_, stored, running) => expect(check(stored, running)).not.toThrow());
    test.each(["client", "peer"])("get a warning if the next start would return to the old %s key", (side) => {
      const stored = start({ tls: { [side]: files } }).spec;
      const running = start({ tls: { [side]: { ...files, keyFile: "new.key" } } }).spec;
      expect(listCertificateWarnings(stored, running, "master")).toEqual([
        `the file changes tls.${side}.keyFile for this run only, and the next start returns to the stored certificate. To change it for all masters, start once without --roles`,
      ]);
      expect(listCertificateWarnings(running, running, "master")).toEqual([]);
    });
  });

  test("a grant may shrink, and a protection may be added", () =>
    expect(
      checkWeakenedSettings({ previous: start({ allowedUsers: "*" }).spec, next: start({ allowedUsers: 997, auditPolicy: "x" }).spec }),
    ).toEqual([]));
});
