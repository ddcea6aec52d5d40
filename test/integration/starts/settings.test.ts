import { spawn } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { PROGRAM, TestApi } from "../../kit/api.ts";
import { Workshop } from "../../kit/command-line.ts";
import { Fleet } from "../../kit/fleet.ts";
import { missingForMachines } from "../../kit/machines.ts";
import { missingProgram } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { freePorts } from "../../kit/ports.ts";
import { until } from "../../kit/until.ts";
import { EFFECT, TAKEN_OUT } from "./settings-apis.ts";
import { prove } from "./table.ts";

const fileOf = (spec: object): string => JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec });
const ENCRYPTION = JSON.stringify({
  apiVersion: "apiserver.config.k8s.io/v1",
  kind: "EncryptionConfiguration",
  resources: [{ resources: ["secrets"], providers: [{ aesgcm: { keys: [{ name: "k", secret: Buffer.alloc(32).toString("base64") }] } }] }],
});
const ORIGIN = "https://ui.example.com";
const D = ["--data-dir", "d"];
const SET = { allowedOrigins: ORIGIN, disableAdmissionPlugins: "NamespaceLifecycle", tlsSan: "k8s.example.com" };
const namesIn = (dataDir: string) => new X509Certificate(readFileSync(join(dataDir, "pki/apiserver.crt"))).subjectAltName ?? "";
const admitsOrigin = async (store: string): Promise<boolean> => (await fetch(`${store}/version`, { headers: { origin: ORIGIN } })).ok;

function workshop(): Workshop {
  const at = new Workshop();
  onTestFinished(() => at.close());
  return at;
}

/** Runs a command in the foreground until `look` succeeds. */
async function during<T extends object>(at: Workshop, args: readonly string[], look: () => Promise<T>) {
  const child = spawn(process.execPath, [PROGRAM, ...args], { cwd: at.directory, stdio: ["ignore", "ignore", "pipe"] });
  const closed = once(child, "close");
  let stderr = "";
  child.stderr.on("data", (part) => (stderr += part));
  const seen = await until(`trimast ${args.join(" ")} serves`, look).finally(() => child.kill() && closed);
  return { seen, stderr };
}

/** Prepares a single-master cluster from a config file. `start` reports which of the settings in SET are in effect. */
async function clusterOf(command: readonly string[]) {
  const at = workshop();
  const [client, peer, apiserver, front] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  at.write("enc.yaml", ENCRYPTION);
  const args = (keys: object): readonly string[] => {
    at.write(
      "c.yaml",
      fileOf({ front, dashboard: "off", roles: "store,apiserver", masters: [{ name: "m1", client, peer, apiserver }], ...keys }),
    );
    return [...command, "--config", "c.yaml", ...D];
  };
  const look = async () => {
    const api = TestApi.of(at.path("d"));
    const { code } = await api.request("POST", "/api/v1/namespaces/absent/configmaps", { metadata: { generateName: "c" } });
    expect([201, 404]).toContain(code);
    return [await admitsOrigin(api.stores[0] ?? ""), code === 201, namesIn(at.path("d")).includes(SET.tlsSan)];
  };
  return { at, args, start: (keys: object) => during(at, args(keys), look) };
}
const UP = ["up", "--no-context", "--ports", "auto"];
const MASTER = ["master", "--name", "m1"];

const hasEffect = (command: readonly string[]) => () =>
  test("keys that are added later count, and an unknown one is refused", async () => {
    const { at, args, start } = await clusterOf(command);
    expect((await start({})).seen).toEqual([false, false, false]);
    // These two starts fail. The next one succeeds, which shows that neither the encryption nor the TLS setting was persisted.
    expect(await at.run(args({ encryptionConfig: "c.yaml" }))).toMatchObject({ code: 1, stderr: expect.stringContaining("c.yaml") });
    const mistyped = { tls: { client: { certFile: "none.crt", keyFile: "none.key" } } };
    expect(await at.run(args(mistyped))).toMatchObject({ code: 1, stderr: expect.stringContaining("none.") });
    expect(await start({ ...SET, mirrorOf: "x" })).toEqual({
      seen: [true, true, true],
      stderr: expect.stringContaining("registry: mirrorOf"),
    });
    expect(await at.run(args({ allowedUser: 1 }))).toMatchObject({ code: 2, stderr: expect.stringContaining("unknown key") });
  });

const isGone = (command: readonly string[]) => () =>
  test("keys return to their defaults, and encryption only if the file says so", async () => {
    const { at, args, start } = await clusterOf(command);
    expect((await start({ ...SET, encryptionConfig: "enc.yaml" })).seen).toEqual([true, true, true]);
    expect(await at.run(args({}))).toMatchObject({ code: 2, stderr: expect.stringContaining("unset: [encryptionConfig]") });
    const restore = ["snapshot", "restore", "b.db", "--from", "d", "--name", "m1", "--config", "c.yaml", "--data-dir", "r"];
    expect((await at.run(restore)).stderr).toContain("unset: [encryptionConfig]");
    const stderr = expect.stringContaining("tlsSan, encryptionConfig, disableAdmissionPlugins, allowedOrigins");
    expect(await start({ unset: "encryptionConfig" })).toEqual({ seen: [false, false, false], stderr });
    expect(await at.done("config", "print", ...D)).toMatch(/disableAdmissionPlugins +\(unset/);
    expect(await at.done("config", "print", "--config", "c.yaml", "--show-origin", ...D)).toMatch(/dashboard +off +file \(c\.yaml\)/);
  });

test("a master's --roles is not remembered, and the encryption that it adds to a directory is", async () => {
  const { at, args, start } = await clusterOf(MASTER);
  await start({});
  const { spec, masters } = at.clusterFile("d");
  const { seen } = await during(at, [...args({ encryptionConfig: "enc.yaml" }), "--roles", "store"], async () => {
    expect(at.clusterFile("d").masters).not.toEqual(masters);
    return at.clusterFile("d").spec;
  });
  expect(seen).toEqual({ ...spec, encryptionConfig: at.path("enc.yaml") });
});

test("a master that was started by hand has a link to its dashboard", async () => {
  const { at, args } = await clusterOf(MASTER);
  const [port] = await freePorts(1);
  const { seen } = await during(at, args({ dashboard: `127.0.0.1:${port}` }), async () => fetch(await at.done("dashboard", ...D)));
  expect([seen.status, seen.url]).toEqual([200, `http://127.0.0.1:${port}/`]);
});

async function etcdOf() {
  const at = workshop();
  const [client = "", peer = ""] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const args = ["etcd", ...D, "--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer];
  return { at, args, start: (...flags: readonly string[]) => during(at, [...args, ...flags], async () => [await admitsOrigin(client)]) };
}

const onMachines = test.skipIf(lacks(missingForMachines(), missingProgram("curl")));
const [OWN, SECOND] = ["10.84.0.1", "10.84.0.101"];
function machine() {
  const fleet = new Fleet({ a: OWN });
  onTestFinished(() => fleet.close());
  const curl = ["curl", "-sSf", "--noproxy", "*", "--cacert", "a/pki/ca.crt", "--resolve", `a:6443:${OWN}`];
  return {
    fleet,
    reach: (host: string) => until(`the API answers as ${host}`, () => fleet.run("a", [...curl, `https://${host}:6443/readyz`])),
  };
}

prove("a setting has its effect, or is refused", {
  ...EFFECT,
  up: hasEffect(UP),
  master: hasEffect(MASTER),
  etcd: () =>
    test("a flag counts, gets a warning or is refused", async () => {
      const { at, args, start } = await etcdOf();
      expect(await start("--cors", ORIGIN, "--enable-pprof")).toEqual({ seen: [true], stderr: expect.stringContaining("enable-pprof") });
      expect(await at.run([...args, "--corz", ORIGIN])).toMatchObject({ code: 2, stderr: expect.stringContaining("corz") });
    }),
  init: () =>
    onMachines("the API answers by the machine's name, on loopback, and at a listed address that appears later", async () => {
      const { fleet, reach } = machine();
      writeFileSync(join(fleet.directory, "c.yaml"), fileOf({ nodes: 3 }));
      expect(await fleet.refusal("a", "init", ...fleet.setupFlags("a"), "--config", "c.yaml")).toContain("nodes: leave it out");
      const settings = join(fleet.dataDir("a"), "settings.yaml");
      mkdirSync(fleet.dataDir("a"), { recursive: true });
      writeFileSync(settings, fileOf({ tlsSan: "other.example.com" }));
      expect(await fleet.refusal("a", "init", ...fleet.setupFlags("a"), "--tls-san", SECOND)).toContain(`--tls-san and ${settings} both`);
      rmSync(fleet.dataDir("a"), { recursive: true });
      await fleet.init("a", "--tls-san", SECOND);
      expect([await reach("a"), await reach("127.0.0.1")]).toEqual(["ok", "ok"]);
      await fleet.run("a", ["ip", "address", "add", `${SECOND}/24`, "dev", "eth0"]);
      expect(await reach(SECOND)).toBe("ok");
      const kubeconfig = ["kubeconfig", "--for", "reader", "--role", "cluster-admin", "--server"];
      expect(await fleet.trimast("a", ...kubeconfig, `https://${SECOND}:6443`)).toContain(SECOND);
      expect(await fleet.refusal("a", ...kubeconfig, "https://other.example.com")).toContain("add other.example.com to spec.tlsSan");
    }),
});

prove("a setting that is taken out is gone", {
  ...TAKEN_OUT,
  up: isGone(UP),
  master: isGone(MASTER),
  etcd: () =>
    test("no flag is remembered", async () => {
      const { start } = await etcdOf();
      expect([(await start("--cors", ORIGIN)).seen, (await start()).seen]).toEqual([[true], [false]]);
    }),
  init: () =>
    onMachines("keys return to their defaults, and encryption only if the file says so", async () => {
      const { fleet, reach } = machine();
      const [encryptionConfig, settings] = [join(fleet.directory, "enc.yaml"), join(fleet.dataDir("a"), "settings.yaml")];
      writeFileSync(encryptionConfig, ENCRYPTION);
      writeFileSync(join(fleet.directory, "c.yaml"), fileOf({ ...SET, encryptionConfig }));
      await fleet.init("a", "--config", "c.yaml");
      await reach(OWN);
      expect(namesIn(fleet.dataDir("a"))).toContain(SET.tlsSan);
      writeFileSync(settings, fileOf({}));
      expect(await fleet.trimast("a", "config", "print")).toMatch(/encryptionConfig +\(unset/);
      expect((await fleet.exec("a", fleet.command("config", "print"))).text).toContain("the next start would be refused");
      expect(await fleet.refusal("a", "restart", "--rolling")).toContain("a keeps running, because its next start would fail");
      await fleet.stop("a");
      expect(await fleet.refusal("a", "recover", "--yes")).toContain("unset: [encryptionConfig]");
      expect(await fleet.refusal("a", "serve")).toContain("unset: [encryptionConfig]");
      writeFileSync(settings, fileOf({ unset: "encryptionConfig" }));
      fleet.powerOn("a");
      await reach(OWN);
      expect(namesIn(fleet.dataDir("a"))).not.toContain(SET.tlsSan);
      expect(fleet.log("a", 100_000)).toContain("tlsSan, encryptionConfig, disableAdmissionPlugins, allowedOrigins");
    }),
});

test("a master cannot add peer TLS or a TLS restriction in a directory of up, whose next start would drop it", async () => {
  const at = new Workshop();
  onTestFinished(() => at.close());
  const [client, peer] = await freePorts(2);
  const masters = [{ name: "m1", client: `127.0.0.1:${client}`, peer: `127.0.0.1:${peer}` }];
  at.write("plain.yaml", fileOf({ masters, roles: ["store"] }));
  at.write("tls.yaml", fileOf({ masters, roles: ["store"], tls: { cluster: true } }));
  await at.done("up", "--detach", "--no-context", "--config", "plain.yaml", "--data-dir", "d");
  await at.done("down", "--data-dir", "d");
  const before = at.read("d/cluster.json");

  const result = await at.run(["master", "--name", "m1", "--config", "tls.yaml", "--initial-cluster-state", "existing", "--data-dir", "d"]);
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining("created without TLS between its masters") });
  at.write("strict.yaml", fileOf({ masters, roles: ["store"], tls: { client: { auto: true }, minVersion: "1.3" } }));
  const strict = await at.run(["master", "--name", "m1", "--config", "strict.yaml", "--data-dir", "d"]);
  expect(strict).toMatchObject({ code: 2, stderr: expect.stringContaining("changes tls.minVersion") });
  expect(at.read("d/cluster.json")).toBe(before);
});
