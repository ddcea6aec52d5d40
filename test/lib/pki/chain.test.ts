// Tier change: it is too slow for the quick tier.
import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { verifyChains } from "../../../src/lib/pki/chain.ts";
import type { Issued } from "../../../src/lib/pki/index.ts";
import { SIGNATURE_CHECKS_MAX } from "../../../src/lib/pki/limits.ts";
import { CHAIN_CASES, make, user } from "./chain-cases.ts";

const read = (all: readonly Issued[]) => all.map(({ certPem }) => new X509Certificate(certPem));
function anchors(sent: readonly Issued[], bundle: readonly Issued[]): string[] {
  const chains = verifyChains(read(sent), read(bundle), { nowMs: Date.now(), usage: "client" });
  return [...new Set(chains.map((chain) => chain.at(-1)?.subject.replace("CN=", "") ?? ""))].sort();
}

test.each(CHAIN_CASES)("$name: trusted by $trustedBy", ({ sent, bundle, trustedBy }) => {
  expect(anchors(sent, bundle)).toEqual(trustedBy);
});

test("the search gives up after a limited number of possible issuers", () => {
  const root = make("root");
  const middle = make("middle", { by: root });
  const decoys = Array.from({ length: SIGNATURE_CHECKS_MAX }, () => make("middle", { by: root }));
  expect(anchors([user(middle), ...decoys.slice(2), middle], [root])).toEqual(["root"]);
  expect(anchors([user(middle), ...decoys, middle], [root])).toEqual([]);
});
