import { X509Certificate } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ensurePki, type FrontProxy, readPki } from "../../src/cluster/pki/index.ts";
import { HAS_MODES } from "../kit/systems.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "trimast-proxy-"));
  ensurePki(directory, { server: "https://127.0.0.1:6443", ips: [] });
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));
const FILES = ["front-proxy-ca.crt", "front-proxy-ca.key", "front-proxy-client.crt", "front-proxy-client.key"];
const file = (name: string): string => join(directory, "pki", name);
const proxy = (): FrontProxy => readPki(directory).frontProxy as FrontProxy;
const isWhole = ({ ca, cert }: FrontProxy): boolean => new X509Certificate(cert).verify(new X509Certificate(ca).publicKey);

test("the proxy's certificate has an authority of its own and no groups, and is kept over restarts", () => {
  const first = proxy();
  const certificate = new X509Certificate(first.cert);
  expect([certificate.subject, isWhole(first)]).toEqual(["CN=front-proxy-client", true]);
  expect(certificate.verify(new X509Certificate(readPki(directory).ca).publicKey)).toBe(false);
  expect(ensurePki(directory, { server: "https://127.0.0.1:6443", ips: [] }).frontProxy).toEqual(first);
  expect(proxy()).toEqual(first);
  if (HAS_MODES) for (const name of FILES) expect([name, statSync(file(name)).mode & 0o077]).toEqual([name, 0]);
});

test("a directory of release 0.1.0 gets the files, whoever reads it first", () => {
  for (const name of FILES) rmSync(file(name));
  const made = proxy();
  expect(isWhole(made)).toBe(true);
  expect(proxy()).toEqual(made);
  expect(readdirSync(join(directory, "pki"))).toEqual(expect.arrayContaining(FILES));
});

test.each(FILES)("%s that a full disk left empty is made again", (name) => {
  writeFileSync(file(name), "");
  expect(isWhole(proxy())).toBe(true);
  expect(readFileSync(file(name), "utf8")).not.toBe("");
});
