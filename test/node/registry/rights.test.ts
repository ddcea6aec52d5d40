// Tier change: it is too slow for the quick tier.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { RestClient } from "../../../src/kube/client/index.ts";
import type { StatusError } from "../../../src/kube/meta/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { startRegistry } from "../../../src/master/loops/registry.ts";
import { openInMemory } from "../../../src/master/memory/index.ts";
import { openSecureApi } from "../../kit/secure-api.ts";
import { sha256 } from "../images/tar.ts";
import { TestRegistries } from "./masters.ts";

/** As roles say it: methods, and paths that may end in `*`. */
const RIGHTS: Readonly<Record<string, readonly (readonly [methods: string, path: string])[]>> = {
  team: [["GET HEAD POST PUT PATCH DELETE", "/v2/team/*"]],
  reader: [["GET HEAD", "/v2/*"]],
  lister: [
    ["GET", "/v2/_catalog"],
    ["GET", "/v2/team/*"],
  ],
  both: [
    ["GET HEAD POST PUT PATCH DELETE", "/v2/team/*"],
    ["GET HEAD", "/v2/other/*"],
  ],
  hub: [
    ["GET HEAD POST PUT PATCH DELETE", "/v2/team/*"],
    ["GET HEAD POST PUT PATCH DELETE", "/v2/docker.io/team/*"],
  ],
};
const mayRequest = (user: string | undefined, method: string, path: string): boolean =>
  user === undefined ||
  (RIGHTS[user] ?? []).some(
    ([methods, allowed]) =>
      methods.split(" ").includes(method) && (allowed.endsWith("*") ? path.startsWith(allowed.slice(0, -1)) : path === allowed),
  );

const secret = Buffer.from("a layer of other/secret");
const own = Buffer.from("a layer of team/app");
const pushedForHub = Buffer.from("a layer of docker.io/team/tool");
const [SECRET, OWN, HUB] = [sha256(secret), sha256(own), sha256(pushedForHub)];
const manifestOf = (bytes: Buffer): string =>
  JSON.stringify({
    schemaVersion: 2,
    config: { mediaType: "application/vnd.oci.image.config.v1+json", digest: sha256(bytes), size: bytes.length },
    layers: [],
  });

describe("a right counts for the repository that a request means", () => {
  let all: TestRegistries;
  const ask = (user: string | undefined, method: string, path: string, body?: string | Buffer): Promise<Response> =>
    fetch(new URL(path, all.masters[0]?.url), {
      method,
      ...(body === undefined ? {} : { body: typeof body === "string" ? body : new Uint8Array(body) }),
      headers: user === undefined ? {} : { "x-user": user },
    });
  beforeAll(async () => {
    all = await TestRegistries.start(["m1", "m2"]);
    all.mayRequest = mayRequest;
    for (const [repository, bytes] of [
      ["other/secret", secret],
      ["team/app", own],
      ["docker.io/team/tool", pushedForHub],
    ] as const) {
      expect((await ask(undefined, "POST", `/v2/${repository}/blobs/uploads/?digest=${sha256(bytes)}`, bytes)).status).toBe(201);
      expect((await ask(undefined, "PUT", `/v2/${repository}/manifests/1`, manifestOf(bytes))).status).toBe(201);
    }
  });
  afterAll(() => all.stop());

  const NS = "ns=docker.io";
  const cases: readonly [user: string, method: string, path: string, code: number, body?: string][] = [
    // Its own repository.
    ["team", "GET", "/v2/team/app/manifests/1", 200],
    ["team", "GET", `/v2/team/app/blobs/${OWN}`, 200],
    ["team", "HEAD", `/v2/team/app/blobs/${OWN}`, 200],
    ["team", "PUT", "/v2/team/app/manifests/2", 201, manifestOf(own)],
    // Another registry's name.
    ["team", "PUT", `/v2/team/app/manifests/1?${NS}`, 403, manifestOf(own)],
    ["team", "DELETE", `/v2/team/tool/manifests/1?${NS}`, 403],
    ["team", "GET", `/v2/team/tool/manifests/1?${NS}`, 403],
    ["team", "GET", `/v2/team/tool/tags/list?${NS}`, 403],
    ["team", "GET", `/v2/team/tool/blobs/${HUB}?${NS}`, 403],
    ["team", "POST", `/v2/team/tool/blobs/uploads/?${NS}`, 403],
    ["team", "GET", "/v2/team/tool/manifests/1?ns=other/secret", 404],
    ["team", "GET", "/v2/app/manifests/1?ns=team", 403],
    ["reader", "GET", `/v2/team/tool/manifests/1?${NS}`, 200],
    ["reader", "GET", `/v2/team/tool/blobs/${HUB}?${NS}`, 200],
    ["reader", "PUT", `/v2/team/tool/manifests/1?${NS}`, 403, manifestOf(pushedForHub)],
    ["hub", "GET", `/v2/team/tool/manifests/1?${NS}`, 200],
    ["hub", "GET", `/v2/team/tool/tags/list?${NS}`, 200],
    ["hub", "PUT", `/v2/team/tool/manifests/2?${NS}`, 201, manifestOf(pushedForHub)],
    // Blobs of other repositories, by their digest.
    ["team", "GET", `/v2/team/app/blobs/${SECRET}`, 404],
    ["team", "HEAD", `/v2/team/app/blobs/${SECRET}`, 404],
    ["team", "GET", `/v2/other/secret/blobs/${SECRET}`, 403],
    ["team", "POST", `/v2/team/app/blobs/uploads/?mount=${SECRET}&from=other/secret`, 202],
    ["team", "POST", `/v2/team/app/blobs/uploads/?mount=${SECRET}`, 202],
    ["team", "POST", `/v2/team/app/blobs/uploads/?mount=${SECRET}&from=team/app`, 202],
    ["team", "PUT", "/v2/team/app/manifests/stolen", 404, manifestOf(secret)],
    ["team", "GET", `/v2/team/app/blobs/${SECRET}`, 404],
    ["team", "POST", `/v2/team/new/blobs/uploads/?mount=${OWN}&from=team/app`, 201],
    ["team", "GET", `/v2/team/new/blobs/${OWN}`, 200],
    ["both", "PUT", "/v2/team/copied/manifests/1", 201, manifestOf(secret)],
    ["both", "POST", `/v2/team/mounted/blobs/uploads/?mount=${SECRET}&from=other/secret`, 201],
    ["both", "GET", `/v2/team/mounted/blobs/${SECRET}`, 200],
    // Lists.
    ["team", "GET", "/v2/_catalog", 403],
    ["lister", "GET", "/v2/team/app/tags/list", 200],
  ];
  for (const [user, method, path, code, body] of cases)
    test(`${user}: ${method} ${path} gets ${code}`, async () => {
      expect((await ask(user, method, path, body)).status).toBe(code);
    });

  test("the catalog names what its reader may read", async () => {
    const names = async (user: string | undefined): Promise<readonly string[]> =>
      ((await (await ask(user, "GET", "/v2/_catalog")).json()) as { readonly repositories: readonly string[] }).repositories;
    expect(await names(undefined)).toEqual(expect.arrayContaining(["docker.io/team/tool", "other/secret", "team/app"]));
    expect((await names("lister")).filter((name) => !name.startsWith("team/"))).toEqual([]);
  });

  test("an upload belongs to the repository that it began in", async () => {
    const bytes = Buffer.from("a layer that comes in pieces");
    const begun = await ask("hub", "POST", `/v2/team/tool/blobs/uploads/?${NS}`);
    const location = begun.headers.get("location") ?? "";
    expect([begun.status, location]).toEqual([202, expect.stringMatching(/^\/v2\/docker\.io\/team\/tool\/blobs\/uploads\//)]);
    const elsewhere = location.replace("docker.io/", "");
    expect((await ask("team", "GET", location)).status).toBe(403);
    for (const method of ["GET", "PATCH", "PUT", "DELETE"]) {
      const refused = await ask("team", method, `${elsewhere}?digest=${sha256(bytes)}`, method === "GET" ? undefined : bytes);
      expect([method, refused.status]).toEqual([method, 404]);
    }
    expect((await ask("hub", "PUT", `${location}?digest=${sha256(bytes)}`, bytes)).status).toBe(201);
    expect((await ask("hub", "GET", `/v2/team/tool/blobs/${sha256(bytes)}?${NS}`)).status).toBe(200);
    expect((await ask("hub", "GET", `/v2/team/tool/blobs/${sha256(bytes)}`)).status).toBe(404);
  });
});

test("roles of the cluster decide, behind the API server too", async () => {
  const secure = await openSecureApi();
  const store = await openInMemory();
  const directory = mkdtempSync(join(tmpdir(), "trimast-registry-"));
  const registry = startRegistry({
    api: secure.api,
    host: { clock: createNodeClock(), log: SILENT },
    name: "m1",
    place: { etcd: store.api, directory, tls: {}, url: "https://127.0.0.1:1" },
  });
  try {
    const admin = secure.as("admin", ["system:masters"]);
    const roles = "/apis/rbac.authorization.k8s.io/v1";
    const rules = [{ nonResourceURLs: ["/v2/team/*"], verbs: ["get", "put"] }];
    await admin.json({ method: "POST", path: `${roles}/clusterroles`, body: { metadata: { name: "team" }, rules } });
    const body = {
      metadata: { name: "team" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "team" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "pusher" }],
    };
    await admin.json({ method: "POST", path: `${roles}/clusterrolebindings`, body });
    const code = (user: RestClient, path: string): Promise<number | undefined> =>
      user.json({ method: "GET", path }).then(
        () => 200,
        (error: StatusError) => error.status.code,
      );
    const pusher = secure.as("pusher");
    await expect.poll(() => code(pusher, "/v2/team/x/manifests/1")).toBe(404);
    expect(await code(pusher, `/v2/team/x/manifests/1?ns=docker.io`)).toBe(403);
    expect(await code(secure.as("system:node:n1", ["system:nodes"]), "/v2/team/x/manifests/1?ns=docker.io")).toBe(404);
  } finally {
    await registry.stop();
    await secure.stop();
    await store.stop();
    rmSync(directory, { recursive: true });
  }
});
