import type { X509Certificate } from "node:crypto";
import { expect, test, vi } from "vitest";
import { refuseStranger } from "../../../src/lib/host/node/tls/verify.js";

// A real lookup would leave the machine.
vi.mock("node:dns/promises", () => ({ reverse: async () => [], lookup: (name: string) => Promise.reject(new Error(`EAI_AGAIN ${name}`)) }));

test("a peer that is refused because DNS fails is reported with that cause", async () => {
  const certificate = { subjectAltName: "DNS:m1.test" } as X509Certificate;
  expect(await refuseStranger(certificate, "127.0.0.1")).toContain("(failed lookups: EAI_AGAIN m1.test)");
});
