import { expect, test } from "vitest";
import { certificateSubject } from "../../../../src/control-plane/apiserver/admission/plugins/signers.ts";
import type { AdmissionRequest } from "../../../../src/control-plane/apiserver/admission/types.ts";
import { builtinRows } from "../../../../src/control-plane/apiserver/resources/index.ts";
import type { StatusError } from "../../../../src/kube/meta/index.ts";
import { pemBlocks, set, writePem } from "../../../../src/lib/pki/codec/index.ts";
import { makeRequest } from "../../../../src/lib/pki/index.ts";
import { attribute, O, rawRequest, withLongLength } from "../../../kit/raw-request.ts";

const CLIENTS = "kubernetes.io/kube-apiserver-client";
const MASTERS = `use of ${CLIENTS} signer with system:masters group is not allowed`;
const pem = (...organizations: readonly string[]): string => makeRequest({ commonName: "eve", organizations }).requestPem;

/** The group's name in wide characters, as a BMPString. */
function wide(): string {
  const bytes = Buffer.from(pemBlocks(pem("s.y.s.t.e.m.:.m.a.s.t.e.r.s."))[0]?.bytes ?? []);
  const at = bytes.indexOf("s.y.s.t.e.m.:");
  for (let i = 0; i < 14; i++) bytes.set([0, "system:masters".charCodeAt(i)], at + 2 * i);
  bytes[at - 2] = 0x1e;
  return writePem("CERTIFICATE REQUEST", bytes);
}

const row = builtinRows.find(({ resource }) => resource === "certificatesigningrequests");
test.each<readonly [string, string, string | undefined]>([
  ["an administrator's", pem("system:masters"), MASTERS],
  ["one of several groups", pem("devs", "system:masters"), MASTERS],
  ["a line before the block", `a\n${pem("system:masters")}`, MASTERS],
  [
    "a block before it that is no request",
    `${writePem("X", Buffer.from("x"))}${pem("system:masters")}`,
    "PEM block type must be CERTIFICATE REQUEST",
  ],
  ["wide characters", wide(), "strings of another type"],
  ["a length that is not in DER", rawRequest([set(attribute(withLongLength(O), "system:masters"))]).requestPem, "not in DER"],
  ["no request", "none", "failed to parse CSR"],
  ["another group that begins so", pem("system:masters-ro"), undefined],
  ["the text in the name alone", makeRequest({ commonName: "system:masters", organizations: [] }).requestPem, undefined],
])("a request with %s", async (_, text, expected) => {
  const spec = { signerName: CLIENTS, request: Buffer.from(text).toString("base64") };
  const refusalOf = async (object: object): Promise<string | undefined> => {
    try {
      await certificateSubject.validate?.({ name: "r", row, object } as unknown as AdmissionRequest);
      return undefined;
    } catch (error) {
      return (error as StatusError).message;
    }
  };
  const why = await refusalOf({ spec });
  if (expected === undefined) expect(why).toBeUndefined();
  else expect(why).toContain(expected);
  expect(await refusalOf({ spec: { ...spec, signerName: "example.com/own" } })).toBeUndefined();
});
