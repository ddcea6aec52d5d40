// Tier change: it is too slow for the quick tier.
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { ensurePki, KeyDamaged, type Pki } from "../../src/cluster/pki/index.ts";
import { HAS_MODES } from "../kit/systems.ts";

const DAY_MS = 86_400_000;
const SERVER = "https://127.0.0.1:6443";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "trimast-pki-"));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true, force: true });
});
const make = (): Pki => ensurePki(directory, { server: SERVER, ips: [] });
const path = (name: string): string => join(directory, name);
const read = (name: string): string => readFileSync(path(name), "utf8");
/** As if the clock had said so when the cluster was made. */
function madeAt(offsetMs: number): Pki {
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + offsetMs });
  const made = make();
  vi.useRealTimers();
  return made;
}
const certificatesOf = (pki: Pki) => [pki.serverCert, pki.kubeletClient.cert, read("pki/admin.crt")].map((pem) => new X509Certificate(pem));

/** All are valid now and vouched for by the authority, and the kubeconfig has what is there. */
function expectWhole(pki: Pki): void {
  const ca = new X509Certificate(pki.ca);
  for (const cert of [ca, ...certificatesOf(pki)]) {
    expect(Date.parse(cert.validFrom)).toBeLessThanOrEqual(Date.now());
    expect(Date.parse(cert.validTo)).toBeGreaterThan(Date.now());
    expect(cert.checkIssued(ca) && cert.verify(ca.publicKey)).toBe(true);
  }
  for (const part of [pki.ca, read("pki/admin.crt"), read("pki/admin.key")])
    expect(read("kubeconfig")).toContain(Buffer.from(part).toString("base64"));
}

describe("certificates of a cluster", () => {
  test("are kept from start to start, for their owner's eyes alone, with nothing else beside them", () => {
    const first = make();
    expect(make()).toEqual(first);
    expectWhole(first);
    expect(readdirSync(path("pki")).filter((name) => !/\.(crt|key)$/.test(name))).toEqual([]);
    if (HAS_MODES) expect(readdirSync(path("pki")).filter((name) => (statSync(path(join("pki", name))).mode & 0o077) !== 0)).toEqual([]);
  });

  test.each([
    { name: "two days ahead", offsetMs: 2 * DAY_MS },
    { name: "fourteen years behind", offsetMs: -14 * 365 * DAY_MS },
  ])("made while the clock was $name, they are made again, and what the keys signed stays good", ({ offsetMs }) => {
    const before = madeAt(offsetMs);
    const now = make();
    expectWhole(now);
    expect([now.caKey, now.serviceAccountKey]).toEqual([before.caKey, before.serviceAccountKey]);
    for (const old of certificatesOf(before)) expect(old.checkIssued(new X509Certificate(now.ca))).toBe(true);
  });

  test("a clock that is set back by a time zone changes nothing", () => {
    expect(madeAt(12 * 3_600_000)).toEqual(make());
  });

  test.each([
    "ca.crt",
    "apiserver.crt",
    "apiserver.key",
    "admin.crt",
    "admin.key",
    "apiserver-kubelet-client.crt",
    "apiserver-kubelet-client.key",
  ])("%s that is empty or damaged is made again", (name) => {
    const before = make();
    for (const text of ["", read(`pki/${name}`).slice(0, 90), "\0".repeat(200)]) {
      writeFileSync(path(join("pki", name)), text);
      const now = make();
      expectWhole(now);
      expect([now.ca, now.caKey, now.serviceAccountKey]).toEqual([before.ca, before.caKey, before.serviceAccountKey]);
    }
  });

  test("without any copy the authority's certificate is made from its key", () => {
    const before = make();
    writeFileSync(path("pki/ca.crt"), "");
    writeFileSync(path("kubeconfig"), "");
    const now = make();
    expectWhole(now);
    expect(now.caKey).toBe(before.caKey);
    expect(certificatesOf(before)[0]?.checkIssued(new X509Certificate(now.ca))).toBe(true);
  });

  test.each(["ca.key", "sa.key"])("%s that is damaged is named, and nothing is changed", (name) => {
    make();
    const files = () => readdirSync(path("pki")).map((file) => read(join("pki", file)));
    writeFileSync(path(join("pki", name)), "");
    const before = files();
    expect(make).toThrow(KeyDamaged);
    expect(make).toThrow(`${name} is damaged`);
    expect(files()).toEqual(before);
  });

  test("another cluster's ca.key is named", () => {
    make();
    const other = mkdtempSync(join(tmpdir(), "trimast-pki-"));
    writeFileSync(path("pki/ca.key"), ensurePki(other, { server: SERVER, ips: [] }).caKey ?? "");
    rmSync(other, { recursive: true });
    expect(make).toThrow("does not belong to");
  });

  test("where another machine keeps ca.key, certificates are used as they are", () => {
    const before = make();
    rmSync(path("pki/ca.key"));
    expect(make()).toEqual({ ...before, caKey: undefined });
    writeFileSync(path("pki/apiserver.crt"), "");
    expect(make).toThrow("ca.key is not here to sign it");
  });

  test("what people changed in the kubeconfig stays while it leads to this cluster", () => {
    make();
    const changed = read("kubeconfig").replace(
      "    user: kubernetes-admin\ncurrent",
      "    user: kubernetes-admin\n    namespace: team\ncurrent",
    );
    writeFileSync(path("kubeconfig"), changed);
    make();
    expect(read("kubeconfig")).toBe(changed);
    ensurePki(directory, { server: "https://127.0.0.1:7443", ips: [] });
    expect(read("kubeconfig")).toContain("https://127.0.0.1:7443");
  });
});
