import type { X509Certificate } from "node:crypto";
import { expect, onTestFinished, test, vi } from "vitest";
import { refuseStranger } from "../../../src/lib/host/node/tls/verify.ts";

// A real lookup would leave the machine.
vi.mock("node:dns/promises", () => ({
  reverse: (address: string) => (address === "127.0.0.2" ? new Promise(() => {}) : Promise.resolve([])),
}));
vi.mock("../../../src/lib/host/lookup/index.ts", () => ({
  lookupAll: async (name: string) => {
    if (name === "silent.test") await new Promise(() => {});
    if (name === "m2.test") return [{ address: "127.0.0.2", family: 4 }];
    throw new Error(`EAI_AGAIN ${name}`);
  },
}));

test("a peer that is refused because DNS fails is reported with that cause", async () => {
  const certificate = { subjectAltName: "DNS:m1.test" } as X509Certificate;
  expect(await refuseStranger(certificate, "127.0.0.1")).toContain("(failed lookups: EAI_AGAIN m1.test)");
});

test("a peer is admitted without waiting for the other names in its certificate, or for a reverse lookup", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const certificate = { subjectAltName: "DNS:silent.test, DNS:m2.test" } as X509Certificate;
  expect(await refuseStranger(certificate, "127.0.0.2")).toBeUndefined();
  expect(await refuseStranger({ subjectAltName: "DNS:m2.test" } as X509Certificate, "127.0.0.3")).toContain("does not match");
});
