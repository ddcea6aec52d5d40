// Tier change: it is too slow for the quick tier.
import { X509Certificate } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { readUpSettings } from "../../src/cli/up/flags.ts";
import { updateClusterFile } from "../../src/cluster/directory/index.ts";
import { STORE_MEMBER } from "../../src/cluster/directory/paths.ts";
import * as CLUSTER_LIMITS from "../../src/cluster/limits/index.ts";
import { futureNotBefore, prepareCertificates, renewIfDue, startCertificateRenewal, waitForClock } from "../../src/cluster/pki/index.ts";
import { createNodeLog } from "../../src/lib/host/node/index.ts";
import { createStatusFetcher } from "../../src/operations/observe/remote/ask-member.ts";
import { planUp } from "../../src/operations/up/plan.ts";
import { MovableClock } from "../kit/movable-clock.ts";
import { until } from "../kit/until.ts";

const DAY_MS = 86_400_000;
let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "trimast-renewal-"));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true, force: true });
});

const pki = () => join(directory, "pki");
const certificates = () =>
  readdirSync(pki())
    .filter((name) => name.endsWith(".crt"))
    .map((name) => ({ name, cert: new X509Certificate(readFileSync(join(pki(), name))) }));
const daysLeft = () => Math.min(...certificates().map(({ cert }) => (Date.parse(cert.validTo) - Date.now()) / DAY_MS));
const names = () => certificates().map(({ name, cert }) => `${name} ${cert.subject} ${cert.subjectAltName}`);

/** As if the clock had said so when the cluster was made. */
async function madeDaysAgo(days: number) {
  const { spec } = await planUp(directory, undefined, readUpSettings({ masters: "3", nodes: "0", ports: "auto" }));
  for (const { name } of spec.masters) mkdirSync(join(directory, name));
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() - days * DAY_MS });
  prepareCertificates(directory, spec, spec.masters);
  vi.useRealTimers();
  return spec;
}

describe("certificates of a cluster that goes on for a year", () => {
  test("are made anew in their last month, for the same names, and the kubeconfig has them", async () => {
    const spec = await madeDaysAgo(340);
    const before = names();
    expect(daysLeft()).toBeLessThan(30);
    expect(renewIfDue(directory, spec)).toBe(true);
    expect(daysLeft()).toBeGreaterThan(360);
    expect(names()).toEqual(before);
    expect(readFileSync(join(directory, "kubeconfig"), "utf8")).toContain(readFileSync(join(pki(), "admin.crt")).toString("base64"));
    expect(renewIfDue(directory, spec)).toBe(false);
  });

  test("are made anew when one was damaged, and the others stay", async () => {
    const spec = await madeDaysAgo(10);
    const before = readFileSync(join(pki(), "apiserver.crt"), "utf8");
    writeFileSync(join(pki(), "admin.crt"), "");
    expect(renewIfDue(directory, spec)).toBe(true);
    expect(daysLeft()).toBeGreaterThan(350);
    expect(readFileSync(join(pki(), "apiserver.crt"), "utf8")).toBe(before);
  });

  test("are left alone before", async () => {
    const spec = await madeDaysAgo(300);
    const written = () => readdirSync(pki()).map((name) => statSync(join(pki(), name)).mtimeMs);
    const before = written();
    expect(renewIfDue(directory, spec)).toBe(false);
    expect(written()).toEqual(before);
  });
});

describe("a wrong clock", () => {
  const shiftClock = (days: number) => vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + days * DAY_MS });
  const serials = () => certificates().map(({ cert }) => cert.serialNumber);
  function watch() {
    const lines: string[] = [];
    const clock = new MovableClock();
    const logged = (text: string) =>
      until(text, () => {
        clock.advance(CLUSTER_LIMITS.CLOCK_POLL_MS);
        return lines.some((line) => line.includes(text));
      });
    return { dataDir: directory, clock, log: createNodeLog({ write: (line) => lines.push(line) }), logged };
  }

  test.each([-20_000, -400, 400, 5_000])("off by %i days makes certificates that are valid then, and after it is set", async (days) => {
    const spec = await madeDaysAgo(10);
    shiftClock(days);
    prepareCertificates(directory, spec, spec.masters);
    expect([futureNotBefore(directory), daysLeft() > 300]).toEqual([undefined, true]);
    vi.useRealTimers();
    expect([futureNotBefore(directory), daysLeft() > 300]).toEqual([undefined, true]);
  });

  test("is not waited for without end: the certificates may be of a clock that was ahead", async () => {
    await madeDaysAgo(-400);
    const parts = watch();
    const waiting = waitForClock(parts);
    parts.clock.advance(CLUSTER_LIMITS.CLOCK_WAIT_MS_MAX);
    await waiting;
    await parts.logged("the clock was not set");
  });

  test("that jumps back changes nothing, and one that jumps past their end renews them", async () => {
    const cluster = await madeDaysAgo(10);
    const [before, parts] = [serials(), watch()];
    const keeper = startCertificateRenewal({ ...parts, cluster });
    shiftClock(-400);
    await parts.logged("waiting for the clock");
    vi.useRealTimers();
    await parts.logged("the clock has reached");
    expect(serials()).toEqual(before);
    shiftClock(400);
    await parts.logged("certificates renewed").finally(keeper.stop);
  });

  test("is told from a lost connection when another member is asked", async () => {
    const local = await madeDaysAgo(0);
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const masters = local.masters.map((m) => ({ ...m, advertiseClientUrls: [url], tls: { client: { kind: "cluster" } } as const }));
    const spec = { ...local, masters };
    shiftClock(400);
    prepareCertificates(directory, spec, masters);
    vi.useRealTimers();
    const [cert, key] = ["crt", "key"].map((ending) => readFileSync(join(pki(), `${STORE_MEMBER}.${ending}`)));
    server.setSecureContext({ cert, key });
    const untimely: string[] = [];
    const ask = createStatusFetcher(directory, { formatVersion: 1, spec, origin: "", masters: [] }, (one) => untimely.push(one));
    await until("the certificate is named", () => ask(url).then(() => untimely.includes(url)), 20_000).finally(() => server.close());
  });

  test("does not keep a lock alive that a power cut has left", () => {
    writeFileSync(join(directory, "cluster.json.lock"), "");
    shiftClock(-400);
    updateClusterFile(directory, () => undefined);
    expect(readdirSync(directory)).toEqual([]);
  });
});
