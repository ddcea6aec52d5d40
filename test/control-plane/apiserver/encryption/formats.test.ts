// Needs Unix: a KMS listens on a Unix socket.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { Encryption, parseEncryption } from "../../../../src/control-plane/apiserver/encryption/index.ts";
import { PROBE_MS } from "../../../../src/control-plane/apiserver/encryption/limits.ts";
import { utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { until } from "../../../kit/until.ts";
import { TestKms } from "./kms.ts";

const AT = utf8("/registry/secrets/default/one");
const TEXT = '{"kind":"Secret","apiVersion":"v1","metadata":{"name":"one"},"data":{"a":"Yg=="}}';
const SECRET = "0123456789abcdef0123456789abcdef";
const LENGTHS = { "16": 16, "24": 24, "32": 32 } as const;

const clock = new MovableClock();
const stops: (() => void)[] = [];
afterEach(() => {
  for (const stop of stops.splice(0)) stop();
});

const keyOf = (name: string, bytes: number): string =>
  JSON.stringify({ name, secret: Buffer.from(SECRET.slice(0, bytes)).toString("base64") });
/** Providers as they stand in a file. */
async function encryptionOf(...providers: readonly string[]): Promise<Encryption> {
  const text = `{"apiVersion":"apiserver.config.k8s.io/v1","kind":"EncryptionConfiguration","resources":[{"resources":["secrets"],"providers":[${providers.join()}]}]}`;
  const encryption = new Encryption({ rules: parseEncryption(text, "f"), apiServer: "a", clock, log: SILENT });
  stops.push(() => encryption.stop());
  await encryption.start();
  return encryption;
}
async function read(encryption: Encryption, value: Uint8Array, at = AT) {
  const plain = await encryption.decrypt(value, at);
  return { text: utf8Text(plain?.value ?? Buffer.alloc(0)), isStale: plain?.isStale };
}

/** Written by Kubernetes 1.36 at this key of the store. */
const WRITTEN = [
  [
    "aescbc16",
    "azhzOmVuYzphZXNjYmM6djE6azrd02uCsn3WshaOsMLKKpgvZd2pV5tlzh7CmH151I+VcdxrxbvMKm4p1Fplx/lp/KwCTdeEIy3nXwbT1EGy+2I2Zp/XNV65Hfh6gzGi71t4x96NUdLybbpNNWX1Qs7Ic54df5NzzFE1ROMe/8GY41hZ",
  ],
  [
    "aescbc24",
    "azhzOmVuYzphZXNjYmM6djE6azo+xSvAJATHc7qyLseY8oKMgZbXtD79bZ1nlGAF04l19qCW7NZHzqR56GuOCNHC+jVEtYBQJJ12QhoQDYtzR7png3syLA5k2MJZW6eyWBjMpAfzoTifjFMH1+oKdUpEERnE8QGMiDkvBeVNFLBAEGwa",
  ],
  [
    "aescbc32",
    "azhzOmVuYzphZXNjYmM6djE6azrofmkv7AvniedmopgXvK5dpl4HKN916OwtjVmKPU6knAAKJ4hNB7v/VYjaGJBgMlVVetnaIQohsO1Zayqh94dG1Nh6FHeaNGCK302mdc27HKK1OaD8bXWHdld1LrxGzT7HlLVckbXVy5dqVOZS0QTd",
  ],
  [
    "aesgcm16",
    "azhzOmVuYzphZXNnY206djE6azpMKYXc+utXiDe9x+LyUQf+LVKXbPDifb+HYhh02CpXkkYf/YFZ92vqzPXxz9Yk/OfkJP6dCwCwfqENlHoYR2vNFdc4H1V3cyENeZUxIai14RQD1WarnFU6ZFMRlDMku8nmEe5otm5cUZxZhIUE",
  ],
  [
    "aesgcm24",
    "azhzOmVuYzphZXNnY206djE6azpheqjCUqIJb9vPwq+DAIFXavEw8/eKqAQ9yp4OW7AyDtXA36vf5fP3JKF2qt/6p3sfzjgxQJUkPB0M/k4Zw+tj0Tprzy13J4kMjTTxw2LSGd2a2o7K5GYHcTqHf3RpHwaU8HSsedrT/Bn5RVDa",
  ],
  [
    "aesgcm32",
    "azhzOmVuYzphZXNnY206djE6azqIVk00LRtogXcuVtdV34eoDQ8TyAmajPl/t9JnTxIlWSnoz5IRG97up8JP6sbX85BXwMidqCXDTvwg4qhgsPuO/lT9Apb7vNPzlEAtCrhiAm2NQQm/7zp9FC9JhebyyssytxLT1L4ZxBcQynwV",
  ],
  [
    "secretbox",
    "azhzOmVuYzpzZWNyZXRib3g6djE6azqWw2P76C7Vo4Kv9hlpjQLjSslhbh2cgosaDpNrEv2+fbSLBBHXXtkzIsH8ObYpt+iyNrCazMHP7hiHhxKqvpiPCuO+PS2JEK9A//Sf9STAXSex4c99QWjRsColqielliQ3aQwui0EssH6cssQwuS2z8lsCr3rso8Lk",
  ],
] as const;
test.each(WRITTEN)("reads what Kubernetes wrote with %s, and writes what it can read itself", async (name, written) => {
  const [, kind = "", length] = /^([a-z]+)(\d*)$/.exec(name) ?? [];
  const encryption = await encryptionOf(`{"${kind}":{"keys":[${keyOf("k", LENGTHS[length as "16"] ?? 32)}]}}`);
  expect(await read(encryption, Buffer.from(written, "base64"))).toEqual({ text: TEXT, isStale: false });
  for (const text of ["", "a", TEXT, TEXT.repeat(100)]) {
    const value = encryption.encrypt(utf8(text), AT);
    expect(utf8Text(value.subarray(0, 40))).toContain(`k8s:enc:${kind}:v1:k:`);
    expect((await read(encryption, value)).text).toBe(text);
  }
});

const ENVELOPES = [
  [
    "a key for each value",
    "azhzOmVuYzprbXM6djI6azoKjQFEGFhn+Fc1LqxY5XMLBa/YHllmnC3Xu+k/O5COdtYEbT5xEBkV84DUVUKO3j8nxbX4neiahMTY8/sMM7TcRbfm/cA3A5X/j6Y+tZwJJKfHOanyREKcIpHuZoQWPo6hsQTgOV4IpOAubhVvxdUXuSF9+kZE7zJOhotyOPANL51kJE3BceARcovCXQblUngSBWtlay0xGiDhT/miG8Ubyw0R6lPDSKHpVwDGWtFcP5xnD/EU1RFq9iIPCgpsb2NhbC50ZXN0EgFhKAE=",
  ],
  [
    "one key",
    "azhzOmVuYzprbXM6djI6azoKbdd6LDQBypo7AAAAAFzBAblzo2Q8Ov385+jqwp9YD0iQ6bzKlRf9OLNZoHrXIEpIETiwSYsMq6v71w6sXv+J5Yss9074qEGic7dJW33XZPYcchJJe/bi/tus7XHW+8SlOdCB0r37C7hxqLi0+QUSBWtlay0xGiAu7mVqFyqfk68gaft3Vhu17ALnfBLVHF3SS7ILZOEqOCIPCgpsb2NhbC50ZXN0EgFh",
  ],
] as const;
test.each(ENVELOPES)("reads what Kubernetes wrote with a KMS, with %s", async (name, written) => {
  const kms = await startKms();
  const encryption = await encryptionOf(providerOf(kms));
  expect(await read(encryption, Buffer.from(written, "base64"))).toEqual({ text: TEXT, isStale: name === "one key" });
  expect(await read(encryption, encryption.encrypt(utf8(TEXT), AT))).toEqual({ text: TEXT, isStale: false });
  expect(kms.calls).toEqual(["status", "encrypt", "decrypt"]);
});
async function startKms(): Promise<TestKms> {
  const folder = mkdtempSync(join(tmpdir(), "kms-"));
  const kms = new TestKms(join(folder, "kms.sock"));
  await kms.start();
  stops.push(() => {
    kms.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  return kms;
}
const providerOf = (kms: TestKms): string => JSON.stringify({ kms: { apiVersion: "v2", name: "k", endpoint: kms.endpoint } });

test("a value that was copied to another key, or changed, is not read", async () => {
  const encryption = await encryptionOf(`{"aesgcm":{"keys":[${keyOf("k", 32)}]}}`);
  const value = encryption.encrypt(utf8(TEXT), AT);
  expect(() => encryption.decrypt(value, utf8("/registry/secrets/default/two"))).toThrow();
  const box = await encryptionOf(`{"secretbox":{"keys":[${keyOf("k", 32)}]}}`);
  const boxed = Buffer.from(box.encrypt(utf8(TEXT), AT));
  boxed[boxed.length - 1] = (boxed.at(-1) as number) ^ 1;
  expect(() => box.decrypt(boxed, AT)).toThrow("not encrypted with this key");
});

test("the first key writes, all read, and what another wrote is due to be written again", async () => {
  const old = `{"aescbc":{"keys":[${keyOf("old", 16)}]}}`;
  const next = `{"aesgcm":{"keys":[${keyOf("new", 32)},${keyOf("newer", 24)}]}}`;
  const before = await encryptionOf(old);
  const after = await encryptionOf(next, old, `{"identity":{}}`);
  expect(await read(after, before.encrypt(utf8(TEXT), AT))).toEqual({ text: TEXT, isStale: true });
  expect(await read(after, utf8(TEXT))).toEqual({ text: TEXT, isStale: true });
  expect(await read(after, after.encrypt(utf8(TEXT), AT))).toEqual({ text: TEXT, isStale: false });
  const away = await encryptionOf(`{"identity":{}}`, old);
  expect(utf8Text(away.encrypt(utf8(TEXT), AT))).toBe(TEXT);
  expect(await read(away, before.encrypt(utf8(TEXT), AT))).toEqual({ text: TEXT, isStale: true });
  expect(() => before.decrypt(after.encrypt(utf8(TEXT), AT), AT)).toThrow("no provider has its key");
});

test("a KMS key that changes encrypts from the next health check on, and the old one still reads", async () => {
  const kms = await startKms();
  const first = await encryptionOf(providerOf(kms));
  const value = first.encrypt(utf8(TEXT), AT);
  kms.keyId = "kek-2";
  expect(await read(first, value)).toEqual({ text: TEXT, isStale: false });
  clock.advance(PROBE_MS);
  await until("the running server encrypts with the new key", () => Buffer.from(first.encrypt(utf8(TEXT), AT)).includes("kek-2"));
  expect(await read(first, value)).toEqual({ text: TEXT, isStale: true });
  const second = await encryptionOf(providerOf(kms));
  expect(await read(second, value)).toEqual({ text: TEXT, isStale: true });
  expect(await read(second, second.encrypt(utf8(TEXT), AT))).toEqual({ text: TEXT, isStale: false });
});

test("a plugin that is not well is told of, and what it had given is still used", async () => {
  const kms = await startKms();
  const encryption = await encryptionOf(providerOf(kms));
  expect(await encryption.isWell()).toBe(true);
  kms.healthz = "no";
  const other = await encryptionOf(providerOf(kms));
  expect(await other.isWell()).toBe(false);
  kms.stop();
  const value = encryption.encrypt(utf8(TEXT), AT);
  expect(await read(encryption, value)).toEqual({ text: TEXT, isStale: false });
  const late = await encryptionOf(providerOf(kms));
  expect(() => late.encrypt(utf8(TEXT), AT)).toThrow("has not given a key yet");
  await expect(Promise.resolve(late.decrypt(value, AT))).rejects.toThrow("cannot be reached");
});
