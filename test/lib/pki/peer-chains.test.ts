import { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { expect, test } from "vitest";
import { type Issued, PeerChains } from "../../../src/lib/pki/index.ts";
import { make, user } from "./chain-cases.ts";

const parse = ({ certPem }: Issued) => new X509Certificate(certPem);
/** A socket whose peer sent these certificates in an order in which Node.js links none of them to the first. */
function socketWith(sent: readonly X509Certificate[]): TLSSocket {
  for (const [i, one] of sent.entries()) Object.defineProperty(one, "issuerCertificate", { value: sent[i + 1] });
  return { getPeerCertificate: () => ({ raw: sent[0]?.raw }), getPeerX509Certificate: () => sent[0] } as unknown as TLSSocket;
}

test("a client whose long chain never verifies does not hinder another client whose chain is out of order", () => {
  const [root, stranger] = [make("root"), make("stranger")];
  const [middle, chains, trusted] = [make("middle", { by: root }), new PeerChains(), [parse(root)]];
  const padded = socketWith([user(make("unknown")), ...Array(100).fill(stranger)].map(parse));
  for (let i = 0; i < 25; i++) expect(chains.verify(padded, trusted, {})).toEqual([]);
  expect(chains.verify(socketWith([user(middle), root, middle].map(parse)), trusted, {})).toHaveLength(1);
});
