// Tier change: it is too slow for the quick tier.
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ensurePki, installSharedKeys, KeyRing, sharedKeys } from "../../../src/cluster/pki/index.ts";
import { findIssuer, publicKeyHash, readBundle } from "../../../src/lib/pki/index.ts";
import { RotationStore } from "../../../src/master/rotation/record.ts";
import { syncRenewedCas } from "../../../src/master/rotation/renewed-cas.ts";
import { Recipient, seal } from "../../../src/master/rotation/sealed.ts";
import { startCluster } from "../../../src/testing/cluster/index.ts";

const WANTS = { server: "https://127.0.0.1:6443", ips: [] };
const DAY_MS = 86_400_000;
let [a, b] = ["", ""];
beforeEach(() => {
  [a, b] = [mkdtempSync(join(tmpdir(), "trimast-keys-")), mkdtempSync(join(tmpdir(), "trimast-keys-"))];
});
afterEach(() => {
  vi.useRealTimers();
  for (const directory of [a, b]) rmSync(directory, { recursive: true });
});

/** Loads the PKI as a starting master does, and returns the CAs that it trusts and the CA that signed its certificate. */
function started(directory: string) {
  const { ca, serverCert } = ensurePki(directory, WANTS);
  const issuer = findIssuer(new X509Certificate(serverCert), readBundle(ca));
  return { trusted: readBundle(ca).map(publicKeyHash), signer: issuer && publicKeyHash(issuer) };
}

test("a master starts in each phase, after a crash between a phase's two files, and with the keys of another one", () => {
  const old = started(a).signer;
  const ring = new KeyRing(a, "ca");
  const key = ring.generate();
  const id = publicKeyHash(key.keyPem);
  const phases = [
    { apply: () => ring.trust(key), last: "ca.crt", crashed: [old], after: { trusted: [old, id], signer: old } },
    { apply: () => ring.signWith(id), last: "ca.crt", crashed: [id, old], after: { trusted: [id, old], signer: id } },
    { apply: () => ring.dropOthers(id), last: "ca.key", crashed: [id], after: { trusted: [id], signer: id } },
  ];
  for (const { apply, last, crashed, after } of phases) {
    const before = readFileSync(join(a, "pki", last));
    apply();
    writeFileSync(join(a, "pki", last), before);
    expect(started(a)).toEqual({ trusted: crashed, signer: after.signer });
    apply();
    expect(started(a)).toEqual(after);
    installSharedKeys(b, sharedKeys(a));
    expect(started(b)).toEqual(after);
    expect(new KeyRing(b, "ca").find(id)).toEqual(key);
    // Repeating an earlier phase must not undo a later one.
    ring.trust(key);
    expect(started(a)).toEqual(after);
  }
  expect(() => ring.dropOthers("unknown")).toThrow("would become empty");
});

test("masters that renew their CAs at the same time keep the keys, and end with the same certificates", async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() - 3_640 * DAY_MS });
  const old = ensurePki(a, WANTS);
  vi.useRealTimers();
  installSharedKeys(b, sharedKeys(a));
  const renewed = [a, b].map((directory) => ensurePki(directory, WANTS));
  expect(renewed[0]?.ca).not.toBe(renewed[1]?.ca);
  const cluster = await startCluster({ loops: [] });
  const record = new RotationStore(cluster.etcd, () => ({}));
  for (const directory of [a, b, a]) await syncRenewedCas(directory, record, await record.read());
  await cluster.stop();
  const [first, second] = [a, b].map((directory) => ensurePki(directory, WANTS));
  expect([first?.ca, first?.frontProxy?.ca]).toEqual([second?.ca, second?.frontProxy?.ca]);
  for (const [before, after] of [
    [old.ca, first?.ca],
    [old.frontProxy?.ca, first?.frontProxy?.ca],
  ]) {
    const certificate = new X509Certificate(after ?? "");
    expect(publicKeyHash(certificate)).toBe(publicKeyHash(new X509Certificate(before ?? "")));
    expect(Date.parse(certificate.validTo) - Date.now()).toBeGreaterThan(3_600 * DAY_MS);
  }
});

test("only its recipient opens what was sealed, and only unaltered", () => {
  const [recipient, other] = [new Recipient(), new Recipient()];
  const sealed = seal("a key", recipient.publicKey);
  expect([recipient.open(sealed), other.open(sealed)]).toEqual(["a key", undefined]);
  expect(() => other.open({ ...sealed, to: other.publicKey })).toThrow("authenticate");
  expect(() => recipient.open({ ...sealed, text: Buffer.from("b key").toString("base64") })).toThrow("authenticate");
});
