// Needs Unix: its credential helpers are shell scripts.
// Tier change: it is too slow for the quick tier.
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { SILENT } from "../../../src/lib/host/index.ts";
import { NodeLogins } from "../../../src/node/kubelet/logins/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";

let base: string;
const { PATH } = process.env;
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), "logins-"));
  for (const folder of ["root", "home/.docker", "bin"]) mkdirSync(join(base, folder), { recursive: true });
  process.env["PATH"] = `${join(base, "bin")}:${PATH}`;
});
afterEach(() => {
  process.env["PATH"] = PATH;
  rmSync(base, { recursive: true });
});
const clock = new MovableClock();
const open = (more: object = {}): Promise<NodeLogins> =>
  NodeLogins.open({ clock, log: SILENT, root: join(base, "root"), home: join(base, "home"), providers: undefined, ...more });
const namesFor = async (logins: NodeLogins, image: string): Promise<readonly string[]> =>
  (await logins.for(image)).map(({ username, password, token }) => [username, password, token].filter(Boolean).join(":"));
function program(name: string, script: string): void {
  writeFileSync(join(base, "bin", name), `#!/bin/sh\n${script}\n`);
  chmodSync(join(base, "bin", name), 0o755);
}
const put = (path: string, content: object): void => writeFileSync(join(base, path), JSON.stringify(content));
const callsOf = (file: string): number => (existsSync(join(base, file)) ? readFileSync(join(base, file), "utf8").length : 0);

describe("the machine's own logins", () => {
  const auth = (text: string) => ({ auth: Buffer.from(text).toString("base64") });
  test("are those of docker login, the node's own file before the user's", async () => {
    expect(await namesFor(await open(), "busybox")).toEqual([]);
    put("home/.dockercfg", { "quay.example": auth("old:1") });
    expect(await namesFor(await open(), "quay.example/x")).toEqual(["old:1"]);
    put("home/.docker/config.json", { auths: { "quay.example": auth("user:2"), "https://index.docker.io/v1/": auth("hub:3") } });
    expect(await namesFor(await open(), "quay.example/x")).toEqual(["user:2"]);
    expect(await namesFor(await open(), "busybox")).toEqual(["hub:3"]);
    put("root/config.json", { auths: { "quay.example": auth("node:4") } });
    expect(await namesFor(await open(), "quay.example/x:1")).toEqual(["node:4"]);
  });

  test("are read again after five minutes, also while pulls keep coming", async () => {
    put("root/config.json", { auths: { "quay.example": auth("old:1") } });
    const logins = await open();
    await logins.for("quay.example/x");
    put("root/config.json", { auths: { "quay.example": auth("new:2") } });
    clock.advance(3 * 60_000);
    expect(await namesFor(logins, "quay.example/x")).toEqual(["old:1"]);
    clock.advance(3 * 60_000);
    expect(await namesFor(logins, "quay.example/x")).toEqual(["new:2"]);
  });

  test("are asked of helpers, once in five minutes", async () => {
    program("docker-credential-all", `printf . >>${base}/calls; echo "{\\"Username\\":\\"$(cat)\\",\\"Secret\\":\\"s\\"}"`);
    program("docker-credential-one", `echo '{"Username":"<token>","Secret":"t"}'`);
    put("home/.docker/config.json", {
      auths: { "a.example": {} },
      credsStore: "all",
      credHelpers: { "one.example": "one", "bad.example": "../one" },
    });
    const logins = await open();
    expect(await namesFor(logins, "busybox:1")).toEqual(["https://index.docker.io/v1/:s"]);
    expect(await namesFor(logins, "a.example:5000/x")).toEqual(["a.example:5000:s"]);
    expect(await namesFor(logins, "one.example/x")).toEqual(["t"]);
    expect(await namesFor(logins, "bad.example/x")).toEqual([]);
    await logins.for("busybox:2");
    expect(callsOf("calls")).toBe(2);
    clock.advance(5 * 60_000);
    await logins.for("busybox:2");
    expect(callsOf("calls")).toBe(3);
  });

  test("a helper that knows none, fails or writes too much is one without a login", async () => {
    program("docker-credential-none", "echo credentials not found in native keychain; exit 1");
    program("docker-credential-loud", "head -c 3000000 /dev/zero | tr '\\0' x");
    put("home/.docker/config.json", { credHelpers: { "a.example": "none", "b.example": "loud", "c.example": "absent" } });
    const logins = await open();
    for (const host of ["a", "b", "c"]) expect(await namesFor(logins, `${host}.example/x`)).toEqual([]);
  });
});

const V1 = "credentialprovider.kubelet.k8s.io/v1";
const PROVIDER = { name: "cloud", apiVersion: V1, matchImages: ["*.cloud.example"], defaultCacheDuration: "1m" };
const config = (...providers: readonly object[]): { readonly providers: { readonly config: string; readonly programs: string } } => {
  put("providers.yaml", { apiVersion: "kubelet.config.k8s.io/v1", kind: "CredentialProviderConfig", providers });
  return { providers: { config: join(base, "providers.yaml"), programs: join(base, "bin") } };
};
const answer = (more: object): string =>
  JSON.stringify({
    kind: "CredentialProviderResponse",
    apiVersion: V1,
    auth: { "*.cloud.example": { username: "u", password: "p" } },
    ...more,
  });

describe("programs that get logins of a cloud's registries", () => {
  test("may be configured in UTF-16", async () => {
    program("cloud", `echo '${answer({ cacheKeyType: "Image" })}'`);
    const options = config(PROVIDER);
    const file = options.providers.config;
    writeFileSync(file, `\ufeff${readFileSync(file, "utf8")}`, "utf16le");
    expect(await namesFor(await open(options), "eu.cloud.example/shop:1")).toEqual(["u:p"]);
  });
  test("hear which image it is, with their arguments and variables", async () => {
    program("cloud", `cat >${base}/asked; echo "$1 $KEY" >${base}/how; echo '${answer({ cacheKeyType: "Image" })}'`);
    const logins = await open(config({ ...PROVIDER, args: ["get"], env: [{ name: "KEY", value: "v" }] }));
    expect(await namesFor(logins, "eu.cloud.example/shop:1")).toEqual(["u:p"]);
    expect(JSON.parse(readFileSync(join(base, "asked"), "utf8"))).toEqual({
      kind: "CredentialProviderRequest",
      apiVersion: V1,
      image: "eu.cloud.example/shop",
    });
    expect(readFileSync(join(base, "how"), "utf8")).toBe("get v\n");
    expect(await namesFor(logins, "other.example/shop")).toEqual([]);
  });

  test.each([
    { cacheKeyType: "Image", cacheDuration: undefined, calls: 3 },
    { cacheKeyType: "Registry", cacheDuration: undefined, calls: 2 },
    { cacheKeyType: "Global", cacheDuration: "2h", calls: 1 },
    { cacheKeyType: "Global", cacheDuration: "0s", calls: 4 },
  ])("are asked $calls times for four pulls: $cacheKeyType, $cacheDuration", async ({ calls, ...how }) => {
    program("cloud", `printf . >>${base}/calls; echo '${answer(how)}'`);
    const logins = await open(config(PROVIDER));
    for (const image of ["a.cloud.example/x", "a.cloud.example/x:2", "a.cloud.example/y", "b.cloud.example/x"])
      expect(await namesFor(logins, image)).toEqual(["u:p"]);
    expect(callsOf("calls")).toBe(calls);
  });

  test("one that answers in another way has no login, and others are asked", async () => {
    program("cloud", `echo '${answer({ cacheKeyType: "Moon" })}'`);
    program("second", `echo '${answer({ cacheKeyType: "Global" })}'`);
    expect(await namesFor(await open(config(PROVIDER, { ...PROVIDER, name: "second" })), "a.cloud.example/x")).toEqual(["u:p"]);
  });

  test.each([
    { providers: [], why: "at least 1 item in plugins is required" },
    { providers: [PROVIDER, PROVIDER], why: 'duplicate provider name "cloud"' },
    { providers: [{ ...PROVIDER, name: "absent" }], why: "bin/absent did not exist" },
    { providers: [{ ...PROVIDER, name: "../../control-plane/cloud" }], why: "name:" },
    { providers: [{ ...PROVIDER, matchImages: [] }], why: "matchImages: Required value" },
    { providers: [{ ...PROVIDER, apiVersion: "v1" }], why: 'apiVersion: Unsupported value: "v1"' },
    { providers: [{ ...PROVIDER, defaultCacheDuration: "soon" }], why: "defaultCacheDuration:" },
    { providers: [{ ...PROVIDER, tokenAttributes: {} }], why: "tokenAttributes:" },
    { providers: [{ ...PROVIDER, match: [] }], why: 'unknown field "match"' },
  ])("are refused with the reason: $why", async ({ providers, why }) => {
    program("cloud", "true");
    await expect(open(config(...providers))).rejects.toThrow(why);
  });
});
