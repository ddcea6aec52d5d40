import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, onTestFinished, test } from "vitest";
import type { StoreSettings } from "../../src/cluster/settings/index.ts";
import { fromLatin1, NO_BYTES, NO_LEASE } from "../../src/lib/base/index.ts";
import { type CallContext, type Credentials, EtcdError, type PutRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { TestApi } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { addMember, TestCluster, type TestMaster } from "../kit/masters.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

/** Auth on whole clusters: what every member knows, what survives, and what clients do about it. */

const ROOT = { name: "root", password: "a password for root" } as const;
const ANN = { name: "ann", password: "a password for ann" } as const;
const FAST = { bcryptCost: 4 } as const;

let cluster: TestCluster | undefined;
const open: RemoteEtcd[] = [];
afterEach(async () => {
  for (const api of open.splice(0)) api.close();
  await cluster?.stop();
  cluster = undefined;
});

function client(masters: readonly TestMaster[], user?: Credentials): RemoteEtcd {
  const api = new RemoteEtcd({ endpoints: masters.map((m) => m.endpoint), ...(user === undefined ? {} : { user }) });
  open.push(api);
  return api;
}
const putOf = (key: string): PutRequest => ({
  kind: "put",
  key: fromLatin1(key),
  value: fromLatin1("v"),
  lease: NO_LEASE,
  prevKv: false,
  ignoreValue: false,
  ignoreLease: false,
});
const put = (api: RemoteEtcd, key: string, context: CallContext = {}) => api.put(context, putOf(key));
const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "ok",
    (error: unknown) => (error instanceof EtcdError ? error.code : String(error)),
  );

/** root, and ann who may write "a" and what begins so. */
async function switchOn(api: RemoteEtcd): Promise<void> {
  const { auth } = api;
  for (const user of [ROOT, ANN]) await auth.userAdd({}, { ...user, noPassword: false });
  await auth.roleAdd({}, "writer");
  const permission = { type: "readwrite", key: fromLatin1("a"), rangeEnd: fromLatin1("b") } as const;
  await auth.roleGrantPermission({}, { role: "writer", permission });
  await auth.userGrantRole({}, { user: "ann", role: "writer" });
  await auth.userGrantRole({}, { user: "root", role: "root" });
  await auth.enable({});
}
/** Leaves only what a snapshot can bring to who stopped earlier: each member's compaction ends with a checkpoint, which cuts its log. */
async function cutLogs(root: RemoteEtcd, masters: readonly TestMaster[]): Promise<void> {
  const { header } = await put(root, "last");
  for (const [i, m] of masters.entries()) {
    const revision = header.revision - masters.length + i;
    await client([m], ROOT).compact({}, { kind: "compact", revision, physical: true });
  }
}
async function started(count: number, store: Partial<StoreSettings> = {}): Promise<TestCluster> {
  cluster = await TestCluster.start(count, { ...FAST, ...store });
  return cluster;
}
/** One for all tests that leave its users as they are: root, and ann who may write what begins with "a". */
let shared: TestCluster | undefined;
async function withUsers(): Promise<TestCluster> {
  if (shared === undefined) {
    shared = await TestCluster.start(3, FAST);
    await switchOn(client(shared.masters));
  }
  for (const m of shared.masters) if (m.process === undefined) shared.startMaster(m);
  // Who asks for a member's status needs a name here.
  for (const m of shared.masters) await until(`${m.name} answers`, () => client([m], ROOT).auth.userList({}));
  return shared;
}
afterAll(() => shared?.stop());

describe("auth on three masters", () => {
  test("a token from one member is good at the others, at once", async () => {
    const c = await withUsers();
    for (let i = 0; i < 6; i++) {
      const at = c.masters.map((_, n) => client([c.masters[(n + i) % 3] as TestMaster])) as [RemoteEtcd, RemoteEtcd, RemoteEtcd];
      const { token } = await at[0].auth.authenticate({}, ANN);
      expect(await codeOf(put(at[1], "a1", { token }))).toBe("ok");
      expect(await codeOf(put(at[2], "a2", { token }))).toBe("ok");
      expect(await codeOf(put(at[2], "b", { token }))).toBe("permissionDenied");
    }
  });

  test("a permission that one member acknowledged counts at every other", async () => {
    const c = await withUsers();
    const root = client([c.masters[0] as TestMaster], ROOT);
    const elsewhere = client([c.masters[2] as TestMaster], ANN);
    expect(await codeOf(put(elsewhere, "a"))).toBe("ok");
    for (let i = 0; i < 20; i++) {
      const range = { key: fromLatin1(`x${i}`), rangeEnd: NO_BYTES };
      await root.auth.roleGrantPermission({}, { role: "writer", permission: { type: "write", ...range } });
      expect(await codeOf(put(elsewhere, `x${i}`))).toBe("ok");
      await root.auth.roleRevokePermission({}, { role: "writer", ...range });
      const code = await codeOf(put(elsewhere, `x${i}`));
      expect(code, violation("a revoked permission still holds")).not.toBe("ok");
      expect(code).toBe("permissionDenied");
    }
  });

  test("users survive the restart of everybody; clients that have a password log in anew", async () => {
    const c = await withUsers();
    const ann = client(c.masters, ANN);
    await put(ann, "a");
    for (const m of c.masters) await c.kill(m);
    for (const m of c.masters) c.startMaster(m);
    await until("ann writes again", async () => (await codeOf(put(ann, "a"))) === "ok");
    expect(await codeOf(put(ann, "b"))).toBe("permissionDenied");
    expect(await codeOf(put(client(c.masters), "a"))).toBe("userEmpty");
  });

  test("the command line takes a password from a file", async () => {
    const c = await withUsers();
    const shell = new Workshop();
    try {
      shell.write("word", `${ANN.password}\n`);
      const endpoints = c.masters.map((m) => m.endpoint).join(",");
      const asAnn = ["--endpoints", endpoints, "--user", "ann", "--password-file", shell.path("word")];
      await shell.done("kv", "put", "a1", "v", ...asAnn);
      expect(await shell.run(["kv", "put", "b", "v", ...asAnn])).toMatchObject({ stderr: expect.stringMatching(/permission denied/i) });
    } finally {
      await shell.close();
    }
  });

  test("tokens outlive the leader", async () => {
    const c = await withUsers();
    const leader = await until("a master says that it leads", async () => {
      const states = await Promise.all(c.masters.map((m) => client([m], ROOT).status({})));
      return c.masters[states.findIndex(({ leader, header }) => leader === header.memberId)];
    });
    const others = c.masters.filter((m) => m !== leader);
    const api = client(others);
    const { token } = await api.auth.authenticate({}, ANN);
    await c.kill(leader);
    await until("the others go on", async () => (await codeOf(put(api, "a", { token }))) === "ok");
  });

  test("a member that was away while users changed catches up, from the log and from a snapshot", async () => {
    const c = await started(3, { keepEntries: 50 });
    const [away, ...rest] = c.masters as [TestMaster, TestMaster, TestMaster];
    const { token } = await (async () => {
      await switchOn(client(c.masters));
      return client([away]).auth.authenticate({}, ANN);
    })();
    for (const writes of [1, 300]) {
      await c.kill(away);
      const root = client(rest, ROOT);
      await root.auth.userAdd({}, { name: `user${writes}`, password: "x", noPassword: false });
      await Promise.all(Array.from({ length: writes }, (_, i) => put(root, `k${i}`)));
      await root.auth.userRevokeRole({}, { user: "ann", role: "writer" });
      if (writes > 1) await cutLogs(root, rest);
      c.startMaster(away);
      const back = client([away], ROOT);
      const { users } = await until(`${away.name} answers`, () => back.auth.userList({}));
      expect(users).toContain(`user${writes}`);
      if (writes > 1) expect(c.log(away)).toContain("installed a snapshot");
      expect(await codeOf(put(client([away], ANN), "a"))).toBe("permissionDenied");
      expect(await codeOf(put(client([away]), "a", { token }))).not.toBe("ok");
      await back.auth.userGrantRole({}, { user: "ann", role: "writer" });
      expect(await codeOf(put(client([away], ANN), "a"))).toBe("ok");
    }
    const all = c.masters.map((m) => client([m], ROOT));
    const { revision } = (await put(client(rest, ROOT), "last")).header;
    const hashes = await until("all have applied it", () => Promise.all(all.map((a) => a.hashKv({}, revision))));
    expect(new Set(hashes.map(({ hash }) => hash)).size, violation("members' hashes differ")).toBe(1);
  });

  test("a member joins a cluster that tells strangers nothing, and knows its users", async () => {
    const c = await started(1);
    await switchOn(client(c.masters));
    const [port, peer] = (await freePorts(2)) as [number, number];
    const m4 = { name: "m4", endpoint: `http://127.0.0.1:${port}`, peerUrl: `http://127.0.0.1:${peer}` };
    const root = client(c.masters, ROOT);
    await addMember(root, { peerUrls: [m4.peerUrl], isLearner: true });
    const joiner: TestMaster = { ...m4, dataDir: join(c.directory, "m4"), process: undefined };
    const urls = { clientUrls: [m4.endpoint], advertiseClientUrls: [m4.endpoint], peerUrls: [m4.peerUrl], advertisePeerUrls: [m4.peerUrl] };
    c.masters.push(joiner);
    c.startMaster(joiner, { cluster: { ...c.spec, masters: [...c.spec.masters, { name: "m4", ...urls }] }, initialState: "existing" });
    const at = client([joiner]);
    const read = async (key: string) => {
      // What a snapshot jumped over includes tokens: a new one each time.
      const { token } = await root.auth.authenticate({}, ANN);
      return at.range({ token }, rangeRequest({ key: fromLatin1(key), serializable: true }));
    };
    await until("the learner knows what ann may", async () => (await codeOf(read("b"))) === "permissionDenied");
    // The token is new, and may come to the learner later than who shows it.
    await until("and that she may read", async () => (await codeOf(read("a"))) === "ok");
  });

  test("leases end while auth is on, with keys that only root may write", async () => {
    const c = await withUsers();
    const root = client(c.masters, ROOT);
    const { id } = await root.leaseGrant({}, { id: NO_LEASE, ttl: 2 });
    await root.put({}, { ...putOf("hers"), lease: id });
    await until("the lease is over", async () => (await root.leaseTimeToLive({}, { id, keys: false })).ttl === -1);
  });

  test("health is told to everybody", async () => {
    const c = await withUsers();
    for (const m of c.masters)
      for (const path of ["health", "livez", "readyz"])
        await until(`${m.name} says that it is well: ${path}`, async () => (await fetch(`${m.endpoint}/${path}`)).ok);
  });

  test.skipIf(lacks(missingProgram("etcdctl")))("etcdctl locks, elects and watches as a user", async () => {
    const c = await withUsers();
    const ann = `${ANN.name}:${ANN.password}`;
    expect(await c.etcdctl(["--user", ann, "lock", "a-lock", "echo", "held"])).toBe("held\n");
    await expect(c.etcdctl(["--user", ann, "lock", "b-lock", "echo", "held"])).rejects.toThrow(/permission denied/);
    await expect(c.etcdctl(["lock", "a-lock", "echo", "held"])).rejects.toThrow(/user name is empty/);
    await expect(c.etcdctl(["--user", ann, "endpoint", "hashkv"])).rejects.toThrow(/permission denied/);
    expect(await c.etcdctl(["--user", `${ROOT.name}:${ROOT.password}`, "member", "list"])).toContain("started");
  });

  // Last, so that the masters need not start again.
  test("no password is in any file, as text", async () => {
    const c = await withUsers();
    await client(c.masters, ANN).auth.userGet({}, "ann");
    const root = client(c.masters, ROOT);
    await root.auth.userChangePassword({}, { name: "ann", password: "another password for ann" });
    await root.auth.userChangePassword({}, ANN);
    await codeOf(put(client(c.masters, { ...ANN, password: "a password for nobody" }), "a"));
    // A master that runs deletes files while they are read.
    for (const m of c.masters) await c.kill(m);
    const files = readdirSync(c.directory, { recursive: true, withFileTypes: true }).filter((f) => f.isFile());
    expect(files.length).toBeGreaterThan(6);
    let named = 0;
    for (const f of files) {
      const bytes = readFileSync(join(f.parentPath, f.name));
      if (bytes.includes("writer")) named++;
      expect(bytes.includes("password for"), f.name).toBe(false);
    }
    expect(named).toBeGreaterThan(0);
  });
});

test("signed tokens are good everywhere, and of no use once users or roles changed", async () => {
  cluster = await TestCluster.create(3, FAST);
  const key = join(cluster.directory, "jwt.key");
  execFileSync("openssl", ["genpkey", "-algorithm", "ed25519", "-out", key], { stdio: "ignore" });
  Object.assign(cluster.spec.store, { authToken: `jwt,sign-method=EdDSA,priv-key=${key}` });
  for (const m of cluster.masters) cluster.startMaster(m);
  await cluster.ready();
  const api = client(cluster.masters);
  await switchOn(api);
  const { token } = await api.auth.authenticate({}, ANN);
  for (const m of cluster.masters) expect(await codeOf(put(client([m]), "a", { token }))).toBe("ok");
  const ann = client(cluster.masters, ANN);
  expect(await codeOf(put(ann, "a"))).toBe("ok");
  await client(cluster.masters, ROOT).auth.userAdd({}, { name: "bob", password: "x", noPassword: false });
  expect(await codeOf(put(api, "a", { token }))).toBe("authOldRevision");
  expect(await codeOf(put(ann, "a"))).toBe("ok");
});

test("a master's own API serves and starts again while the store's ports need a login", async () => {
  const api = await TestApi.start(1);
  onTestFinished(() => api.stop());
  const store = new RemoteEtcd({ endpoints: api.stores });
  open.push(store);
  await store.auth.userAdd({}, { name: "root", password: "", noPassword: true });
  await store.auth.userGrantRole({}, { user: "root", role: "root" });
  await store.auth.enable({});
  const create = async (name: string) => (await api.request("POST", "/api/v1/namespaces/default/configmaps", { metadata: { name } })).code;
  expect([await codeOf(put(store, "a")), await create("before")]).toEqual(["userEmpty", 201]);
  await api.trimast("down");
  await api.trimast("up", "--detach");
  expect(await create("after")).toBe(201);
});
