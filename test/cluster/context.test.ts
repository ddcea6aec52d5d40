// Tier change: it is too slow for the quick tier.
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { addContext, removeContext } from "../../src/cluster/context/context.ts";
import { ensurePki } from "../../src/cluster/pki/index.ts";
import { type ClusterSpec, defaultClusterSpec } from "../../src/cluster/settings/index.ts";
import { HAS_MODES } from "../kit/systems.ts";

let root = "";
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "trimast-context-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const at = (...parts: string[]): string => join(root, ...parts);
const read = (file = "config"): string => readFileSync(at(file), "utf8");
const write = (text: string, file = "config"): void => writeFileSync(at(file), text);
/** As `KUBECONFIG` names files. */
const files = (...names: string[]) => ({ KUBECONFIG: names.map((name) => at(name)).join(delimiter) });

/** What a start leaves in a data directory, without masters. */
function cluster(project: string, port = 6443): { readonly dataDir: string; readonly spec: ClusterSpec } {
  const dataDir = at(project, ".trimast");
  const spec = { ...defaultClusterSpec(1), name: project, front: `https://127.0.0.1:${port}` };
  ensurePki(dataDir, { server: spec.front, ips: [], name: project });
  writeFileSync(join(dataDir, "cluster.json"), "{}");
  return { dataDir, spec };
}
const add = async (project: string, env = files("config"), port?: number) => {
  const { dataDir, spec } = cluster(project, port);
  return addContext(dataDir, spec, env);
};
interface Entry {
  readonly name: string;
  readonly cluster?: { readonly server: string };
  readonly context?: Readonly<Record<string, string>>;
}
interface Config {
  readonly "current-context"?: string;
  readonly clusters: readonly Entry[];
  readonly contexts: readonly Entry[];
  readonly users: readonly Entry[];
}
const config = (file?: string): Config => parse(read(file)) as Config;
const names = (entries: readonly Entry[]): readonly string[] => entries.map(({ name }) => name);

const BY_KUBECTL = `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: QUJD
    server: https://prod.example:6443
  name: prod
contexts:
- context:
    cluster: prod
    user: admin
  name: prod
current-context: prod
kind: Config
preferences: {}
users:
- name: admin
  user:
    token: "0123"
`;
const BY_HAND = `# Mine. Do not touch!
apiVersion: v1
kind: Config
future-field: {keep: [me, 007]}

clusters:
  # the one that pays for lunch
  - name: prod
    cluster: {server: 'https://prod.example:6443', proxy-url: socks5://localhost:1080}
users:
  - name: admin
    user:
      exec:
        command: login # asks for a password
        args: ["--as", admin]
contexts:
  - name: prod
    context: {cluster: prod, user: admin, namespace: web}
current-context: prod # never staging
`;

describe("the context of a cluster in a kubeconfig", () => {
  test("a file that does not exist gets it, as the current one, for its owner alone", async () => {
    expect(await add("shop", files("new/config"))).toEqual({
      kind: "there",
      name: "trimast-shop",
      file: at("new/config"),
      isCurrent: true,
    });
    expect(config("new/config")["current-context"]).toBe("trimast-shop");
    if (HAS_MODES) expect(statSync(at("new/config")).mode & 0o777).toBe(0o600);
    expect(readdirSync(at("new"))).toEqual(["config"]);
  });

  test.each([
    { by: "kubectl", text: BY_KUBECTL },
    { by: "hand", text: BY_HAND },
    { by: "a program that writes JSON", text: `${JSON.stringify(parse(BY_KUBECTL))}\n` },
  ])("a file written by $by keeps all that it had, also when the cluster goes", async ({ text }) => {
    write(text);
    chmodSync(at("config"), 0o700);
    expect(await add("shop")).toMatchObject({ kind: "there", isCurrent: false });
    const before = parse(text) as Config;
    const after = config();
    expect(after).toEqual({
      ...before,
      clusters: [...before.clusters, expect.objectContaining({ name: "trimast-shop" })],
      users: [...before.users, expect.objectContaining({ name: "trimast-shop" })],
      contexts: [...before.contexts, { name: "trimast-shop", context: { cluster: "trimast-shop", user: "trimast-shop" } }],
    });
    if (HAS_MODES) expect(statSync(at("config")).mode & 0o777).toBe(0o700);
    expect(await removeContext(at("shop", ".trimast"), files("config"))).toEqual([]);
    if (text.startsWith("{")) expect(config()).toEqual(before);
    else expect(read()).toBe(text);
  });

  test.each(['clusters: null\ncontexts: null\nusers: null\ncurrent-context: ""\n', "kind: Config\n", "# empty\n", "current-context: ~\n"])(
    "without a current context ours becomes that, and goes with the cluster: %j",
    async (text) => {
      write(text);
      expect(await add("shop")).toMatchObject({ kind: "there", isCurrent: true });
      expect(config()).toMatchObject({ "current-context": "trimast-shop", contexts: [{ name: "trimast-shop" }] });
      await removeContext(at("shop", ".trimast"), files("config"));
      expect(config()).toMatchObject({ "current-context": "", clusters: [], contexts: [], users: [] });
    },
  );

  test("another port renews it, and what was added to it stays", async () => {
    await add("shop");
    write(read().replace('user: "trimast-shop"\ncurrent', "user: trimast-shop\n    namespace: web\ncurrent"));
    const unchanged = read();
    expect(await add("shop")).toMatchObject({ kind: "there", isCurrent: true });
    expect(read()).toBe(unchanged);
    await add("shop", files("config"), 7443);
    expect(config()).toMatchObject({
      clusters: [{ name: "trimast-shop", cluster: { server: "https://127.0.0.1:7443" } }],
      contexts: [{ context: { namespace: "web" } }],
    });
  });

  test("several files: the first that exists gets it, the last where none does, and a current context in any of them counts", async () => {
    await add("shop", files("a", "b"));
    expect([existsSync(at("a")), existsSync(at("b"))]).toEqual([false, true]);
    write("kind: Config\n", "a");
    await add("bank", files("a", "b"));
    expect(names(config("a").contexts)).toEqual(["trimast-bank"]);
    expect(config("a")["current-context"]).toBeUndefined();
    // Its entry is in the second file, and is renewed there.
    await add("shop", files("a", "b"), 7443);
    expect([names(config("a").clusters), names(config("b").clusters)]).toEqual([["trimast-bank"], ["trimast-shop"]]);
    expect(config("b").clusters[0]?.cluster?.server).toBe("https://127.0.0.1:7443");
  });

  test("a link to the file stays one", async () => {
    write(BY_KUBECTL, "dotfiles");
    symlinkSync(at("dotfiles"), at("config"));
    await add("shop");
    expect(names(config("dotfiles").contexts)).toEqual(["prod", "trimast-shop"]);
  });

  test("another's cluster of the same name stays, also if its directory is not visible", async () => {
    const foreign = BY_KUBECTL.replaceAll("prod", "trimast-shop");
    write(foreign);
    expect(await add("shop")).toMatchObject({ kind: "left", why: `${at("config")} has another cluster named trimast-shop` });
    expect(read()).toBe(foreign);
    rmSync(at("config"));
    await add("shop");
    const { dataDir, spec } = cluster("again");
    const renamed = { ...spec, name: "shop" };
    expect(await addContext(dataDir, renamed, files("config"))).toMatchObject({ kind: "left" });
    rmSync(at("shop"), { recursive: true });
    const before = read();
    expect(await addContext(dataDir, renamed, files("config"))).toMatchObject({
      kind: "left",
      why: expect.stringContaining(`for ${at("shop", ".trimast")}`),
      fix: expect.stringContaining("kubectl config delete-cluster trimast-shop"),
    });
    expect(read()).toBe(before);
  });

  test("the context of a cluster whose directory is not visible keeps its key, and stays the current one", async () => {
    await add("away");
    const before = config();
    rmSync(at("away"), { recursive: true });
    expect(await add("shop")).toMatchObject({ kind: "there", isCurrent: false });
    expect(config()).toEqual({
      ...before,
      clusters: [...before.clusters, expect.anything()],
      users: [...before.users, expect.anything()],
      contexts: [...before.contexts, expect.anything()],
    });
  });

  test("a cluster that is created again in a deleted directory takes over its entries", async () => {
    await add("shop");
    rmSync(at("shop"), { recursive: true });
    expect(await add("shop")).toMatchObject({ kind: "there", isCurrent: true });
    expect(names(config().clusters)).toEqual(["trimast-shop"]);
  });

  test.each([
    { what: "no YAML", text: "clusters: [\n", why: /config is not YAML: .*line/ },
    { what: "no kubeconfig", text: "just words\n", why: /config is not a kubeconfig/ },
  ])("a file that is $what stays as it is", async ({ text, why }) => {
    write(text);
    expect(await add("shop")).toMatchObject({ kind: "left", why: expect.stringMatching(why) });
    expect(read()).toBe(text);
    expect(readdirSync(root)).toEqual(["config", "shop"]);
  });

  test("a file that another program holds stays as it is, and the lock too", async () => {
    write(BY_KUBECTL);
    write("", "config.lock");
    expect(await add("shop")).toMatchObject({
      kind: "left",
      why: expect.stringContaining("config.lock exists"),
      fix: expect.stringContaining("rm -f"),
    });
    expect([read(), existsSync(at("config.lock"))]).toEqual([BY_KUBECTL, true]);
  });
});

describe("what belongs to others", () => {
  const NAME = "trimast-shop";
  const mode = (): number => statSync(at("config")).mode & 0o777;

  test.skipIf(process.platform === "win32").each(["", BY_KUBECTL])(
    "a file that its group or all may read is closed before it gets the key (%#)",
    async (text) => {
      write(text);
      for (const openMode of [0o640, 0o644, 0o604, 0o660]) {
        chmodSync(at("config"), openMode);
        expect([await add("shop"), mode()]).toMatchObject([{ kind: "there", wasOpen: true }, 0o600]);
      }
      expect(await add("shop")).not.toHaveProperty("wasOpen");
    },
  );

  test.each([
    ["user", BY_KUBECTL.replaceAll("admin", NAME)],
    ["context", BY_KUBECTL.replace("admin\n  name: prod", `admin\n  name: ${NAME}`)],
  ])("a %s of the same name stays as it is, also in another file", async (entry, text) => {
    write(text, "work");
    write(BY_KUBECTL);
    for (const env of [files("work"), files("config", "work")]) {
      expect(await add("shop", env)).toMatchObject({ kind: "left", why: `${at("work")} has another ${entry} named ${NAME}` });
      await removeContext(at("shop", ".trimast"), env);
      expect([read("work"), read()]).toEqual([text, BY_KUBECTL]);
    }
  });

  test("a user's token that shares an entry with the cluster's key outlives the cluster", async () => {
    await add("shop");
    write(read().replace(/^( *)client-key-data/m, "$1token: mine\n$&"));
    await removeContext(at("shop", ".trimast"), files("config"));
    expect(config().users).toEqual([{ name: NAME, user: { token: "mine" } }]);
  });
});

describe("a file as people save it", () => {
  const yaml = "kind: Config\nclusters:\n- name: other\n  cluster:\n    server: https://other\n    insecure-skip-tls-verify: true\n";
  test.each([
    ["UTF-16", Buffer.from(`\ufeff${yaml}`, "utf16le")],
    ["a byte order mark", `\ufeff${yaml}`],
    ["a repeated key", `clusters: []\n${yaml}`],
    ["a final ---", `---\n${yaml}---\n`],
    ["JSON", JSON.stringify(parse(yaml), undefined, 4)],
  ])("with %s gets the context, and keeps the rest", async (_, content) => {
    writeFileSync(at("config"), content);
    await add("shop");
    const written = parse(read().replace(/---\n$/, ""));
    expect(names(written.contexts)).toEqual(["trimast-shop"]);
    expect(written.clusters[0]).toEqual(parse(yaml).clusters[0]);
  });
  test("JSON stays JSON, and later documents stay", async () => {
    write(JSON.stringify({ ...parse(yaml), users: null }, undefined, 4));
    await add("shop");
    expect(read()).toBe(`${JSON.stringify(JSON.parse(read()), undefined, 4)}\n`);
    write(`${yaml}---\n# notes\nkept: true\n`);
    await add("shop");
    expect(read()).toMatch(/current-context: trimast-shop[\s\S]*\n---\n# notes\nkept: true\n$/);
  });
});
