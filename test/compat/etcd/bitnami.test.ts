import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkBitnamiSetup, readRootPassword } from "../../../src/compat/etcd/bitnami.ts";
import { type Env, etcdSettings } from "../../../src/compat/etcd/flags.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import type { OperationError } from "../../../src/operations/base/index.ts";
import { folderFor } from "../../kit/folder.ts";

const OPEN = { ALLOW_NONE_AUTHENTICATION: "yes" };
const EXPLICIT = { ETCD_DATA_DIR: "/bitnami/etcd/data", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" };
const VOLUME = ["/bitnami/etcd"];

/** Returns "starts", "warns", or the refusal with its advice. */
function decide(env: Env, paths: readonly string[], hasData: boolean): string {
  let outcome = "starts";
  const warn = (): void => {
    outcome = "warns";
  };
  const surroundings = { env, hasData, hasConfigFile: false, log: { ...SILENT, warn }, exists: (path: string) => paths.includes(path) };
  try {
    readRootPassword(env);
    checkBitnamiSetup(etcdSettings([], env).settings, surroundings);
    return outcome;
  } catch (error) {
    return `${(error as OperationError).message}; ${(error as OperationError).fix}`;
  }
}

test.each<[Env, readonly string[], boolean, string]>([
  [{}, [], false, "starts"],
  [{}, VOLUME, false, "ETCD_DATA_DIR=/bitnami/etcd/data ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 ETCD_ADVERTISE_CLIENT_URLS="],
  [OPEN, [], false, "ETCD_DATA_DIR=default.etcd"],
  [{ ...OPEN, ETCD_DATA_DIR: "/data" }, [], false, "for example: ETCD_LISTEN_CLIENT_URLS"],
  [{ ETCD_ROOT_PASSWORD: "p" }, [], false, "ETCD_ROOT_PASSWORD suggests"],
  [OPEN, ["/bitnami"], false, "ETCD_DATA_DIR=/bitnami/etcd/data"],
  [OPEN, VOLUME, true, "warns"],
  [{ ...OPEN, ...EXPLICIT }, VOLUME, false, "starts"],
  [{ ...EXPLICIT, ALLOW_NONE_AUTHENTICATION: "no" }, [], true, "requires authentication"],
  [{ ...EXPLICIT, ALLOW_NONE_AUTHENTICATION: "no", ETCD_ROOT_PASSWORD: "p" }, [], false, "starts"],
  [{ ...EXPLICIT, ETCD_ROOT_PASSWORD_FILE: "/no/such/file" }, [], true, "cannot be read: ENOENT"],
  [{ ...EXPLICIT, ETCD_START_FROM_SNAPSHOT: "yes" }, [], false, "would start empty"],
  [{ ...EXPLICIT, ETCD_START_FROM_SNAPSHOT: "yes" }, [], true, "starts"],
  [{ ...EXPLICIT, ETCD_START_FROM_SNAPSHOT: "no" }, [], false, "starts"],
  [{ ETCD_CFG_DATA_DIR: "/data" }, [], false, "set ETCD_DATA_DIR instead"],
  [{ ETCD_CFG_CLIENT_CERT_AUTH: "true" }, [], true, "set ETCD_CLIENT_CERT_AUTH instead"],
  [{ ETCD_CFG_CLIENT_KEY_FILE: "k" }, [], true, "KEY_FILE instead"],
  [{ ETCD_CFG_PEER_CA_FILE: "ca" }, [], true, "set ETCD_PEER_TRUSTED_CA_FILE instead"],
  [{ ETCD_CLIENT_CERT_AUTH_FILE: "/run/secrets/auth" }, [], true, "set ETCD_CLIENT_CERT_AUTH instead"],
  [{ ETCD_CERT_FILE: "c", ETCD_CFG_SERVICE_HOST: "10.0.0.1" }, [], false, "starts"],
  [EXPLICIT, ["/opt/bitnami/etcd/conf/etcd.yaml"], true, "set ETCD_CONFIG_FILE"],
  [{ BITNAMI_ROOT_DIR: "/opt/bitnami", ALLOW_NONE_AUTHENTICATION: "no", ETCD_CFG_NAME: "a" }, VOLUME, false, "starts"],
])("%j beside %j, with data %s: %s", (env, paths, hasData, expected) => {
  expect(decide(env, paths, hasData)).toContain(expected);
});

test("a password file wins over the variable, however it was saved, and must not be empty", () => {
  const file = join(folderFor("trimast-bitnami-"), "password");
  const env = { ETCD_ROOT_PASSWORD: "other", ETCD_ROOT_PASSWORD_FILE: file };
  for (const text of ["pass word", "pass word\n", "\uFEFFpass word\r\n", Buffer.from("\uFEFFpass word\r\n", "utf16le")]) {
    writeFileSync(file, text);
    expect(readRootPassword(env)).toBe("pass word");
  }
  writeFileSync(file, "\n");
  expect(() => readRootPassword(env)).toThrow("empty file");
  writeFileSync(file, "pässword", "latin1");
  expect(() => readRootPassword(env)).toThrow(/no text in UTF-8 or UTF-16$/);
});

test("the log gets no password and no value of an unknown variable", () => {
  const env = { ETCD_ROOT_PASSWORD: "marker", ETCD_S3_KEY: "marker", ETCD_DISCOVERY_PASSWORD: "marker", ETCD_DISCOVERY_USER: "a:marker" };
  const logged = JSON.stringify(etcdSettings([], env).notes);
  expect(logged).toContain("ETCD_S3_KEY");
  expect(logged).not.toContain("marker");
});
