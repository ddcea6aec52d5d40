// Builds certificate signing requests from raw ASN.1, so that tests can submit unusual subjects and encodings.
import { sign } from "node:crypto";
import { bits, explicit, integer, OBJECT_IDS, octets, oid, sequence, set, utf8Text, writePem } from "../../src/lib/pki/codec/index.ts";
import { keyPemOf, newKeyPair } from "../../src/lib/pki/index.ts";

export const [CN, O] = [oid(OBJECT_IDS.commonName), oid(OBJECT_IDS.organization)];
export const attribute = (type: Uint8Array, text: string): Buffer => sequence(type, utf8Text(text));
export const subjectOfNode = (name: string): readonly Buffer[] => [
  set(attribute(O, "system:nodes")),
  set(attribute(CN, `system:node:${name}`)),
];

/** Two encodings of a short element that BER allows and DER does not. */
export const withLongLength = (element: Buffer): Buffer => Buffer.concat([element.subarray(0, 1), Buffer.of(0x81), element.subarray(1)]);
export const withoutLength = (element: Buffer): Buffer =>
  Buffer.concat([element.subarray(0, 1), Buffer.of(0x80), element.subarray(2), Buffer.of(0, 0)]);

/** A signed certificate request with exactly these bytes as its subject and alternative names. */
export function rawRequest(subject: readonly Uint8Array[], names?: Uint8Array) {
  const pair = newKeyPair();
  const extensions = names && set(sequence(sequence(oid(OBJECT_IDS.alternativeNames), octets(names))));
  const attributes = extensions === undefined ? Buffer.of() : sequence(oid(OBJECT_IDS.extensionRequest), extensions);
  const key = pair.publicKey.export({ type: "spki", format: "der" });
  const body = sequence(integer(Uint8Array.of(0)), sequence(...subject), key, explicit(0, attributes));
  const request = sequence(body, sequence(oid(OBJECT_IDS.ecdsaWithSha256)), bits(sign("sha256", body, pair.privateKey)));
  return { requestPem: writePem("CERTIFICATE REQUEST", request), keyPem: keyPemOf(pair) };
}
