// Needs Unix: its credential helpers are shell scripts, and a node's images are served on a Unix socket.
// Tier change: it is too slow for the quick tier.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { imagePull, imagePush } from "../../src/cli/nodes/image.ts";
import { PLAIN } from "../../src/cli/style.ts";
import { imageSocket } from "../../src/node/containers/index.ts";
import { type RegistryCode, type RegistryCredentials, RegistryError } from "../../src/node/images/index.ts";
import { type ImageService, type NodeImages, serveImages } from "../../src/node/images/service/index.ts";

interface Row {
  readonly name: string;
  readonly config: object | string;
  readonly isPush?: boolean;
  readonly creds?: string;
  readonly fails?: Readonly<Record<string, RegistryCode>>;
  /** The logins that the node is given, as NAME:PASSWORD:TOKEN. */
  readonly is: readonly string[];
  readonly error?: string;
  readonly says?: RegExp;
}

let base = "";
let service: ImageService;
/** The logins that the node was given, and what the command wrote to standard error. */
let tried: string[] = [];
let complaints: string[] = [];
/** Maps each login to the error that the registry returns for it. */
let failures: Row["fails"];
beforeEach(async () => {
  base = mkdtempSync(join(tmpdir(), "trimast-image-logins-"));
  [tried, complaints, failures] = [[], [], {}];
  vi.stubEnv("DOCKER_CONFIG", base);
  vi.stubEnv("PATH", `${base}:${process.env["PATH"]}`);
  const transfer = async (credentials: RegistryCredentials | undefined) => {
    const login = credentials === undefined ? "none" : `${credentials.username}:${credentials.password}:${credentials.token}`;
    tried.push(login);
    const code = failures?.[login];
    if (code !== undefined) throw new RegistryError(code, `${login} failed`);
    return { id: "sha256:0" as const, tags: [], digests: [], sizeBytes: 1 };
  };
  const runtime = join(base, "node/n/runtime");
  mkdirSync(join(runtime, "images"), { recursive: true });
  const images: Partial<NodeImages> = {
    pull: (_, credentials) => transfer(credentials),
    push: (_, { credentials }) => transfer(credentials),
  };
  service = await serveImages(imageSocket(runtime), async () => images as NodeImages);
  helper("good", `echo '{"Username":"ann","Secret":"kept"}'`);
  helper("empty", "echo credentials not found in native keychain; exit 1");
  helper("locked", "echo the keyring is locked >&2; exit 1");
});
afterEach(() => {
  service.close();
  vi.unstubAllEnvs();
  rmSync(base, { recursive: true });
});
const helper = (name: string, script: string) =>
  writeFileSync(join(base, `docker-credential-${name}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
const auth = (text: string) => ({ auth: Buffer.from(text).toString("base64") });
const BOTH = { auths: { "r.example": auth("old:1") }, credsStore: "good" };

test.each<Row>([
  { name: "a helper is asked", config: { auths: { "r.example": {} }, credsStore: "good" }, is: ["ann:kept:"] },
  { name: "a push asks the helper of its target", isPush: true, config: { credHelpers: { "r.example": "good" } }, is: ["ann:kept:"] },
  { name: "an identity token is passed on", config: { auths: { "r.example": { ...auth("0000:"), identitytoken: "i" } } }, is: ["::i"] },
  {
    name: "--creds is the only login",
    config: BOTH,
    creds: "me:2",
    fails: { "me:2:": "unauthorized" },
    is: ["me:2:"],
    error: "me:2: failed",
  },
  {
    name: "a pull tries each login and then none, and reports the first refusal",
    config: BOTH,
    fails: { "old:1:": "unauthorized", "ann:kept:": "notFound", none: "unauthorized" },
    is: ["old:1:", "ann:kept:", "none"],
    error: "old:1: failed",
  },
  {
    name: "a refused push is not repeated without a login",
    isPush: true,
    config: BOTH,
    fails: { "old:1:": "unauthorized", "ann:kept:": "unauthorized" },
    is: ["old:1:", "ann:kept:"],
    error: "old:1: failed",
  },
  { name: "an outage ends the attempts", config: BOTH, fails: { "old:1:": "unavailable" }, is: ["old:1:"], error: "old:1: failed" },
  { name: "a helper without the login is not mentioned", config: { credsStore: "empty" }, is: ["none"] },
  { name: "a helper that fails is reported", config: { credsStore: "locked" }, is: ["none"], says: /the keyring is locked/ },
  { name: "a broken file is reported but not quoted", config: '{"auths": secret}', is: ["none"], says: /config.json: invalid JSON$/ },
])("$name", async ({ config, isPush, creds, fails = {}, is, error, says }) => {
  writeFileSync(join(base, "config.json"), typeof config === "string" ? config : JSON.stringify(config));
  failures = fails;
  const flags = { rootDir: join(base, "node"), ...(creds && { creds }) };
  const out = {
    style: PLAIN,
    errorStyle: PLAIN,
    isTty: false,
    print: () => {},
    printData: () => {},
    complain: (line: string) => complaints.push(line),
  };
  const command = isPush ? imagePush("app:1", "r.example/app:1", flags, out) : imagePull("r.example/app:1", flags, out);
  expect(await command.catch(({ message }) => message)).toBe(error === undefined ? 0 : `r.example/app:1: ${error}`);
  expect(tried).toEqual(is);
  expect(complaints).toEqual(says === undefined ? [] : [expect.stringMatching(says)]);
});
