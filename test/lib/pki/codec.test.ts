import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { objectIdText } from "../../../src/lib/pki/codec/der-read.ts";
import {
  certificatePems,
  DerError,
  jwtText,
  octets,
  oid,
  pemBlocks,
  readDer,
  readElements,
  readJwt,
  SEQUENCE,
  sequence,
  signedJwt,
  writePem,
} from "../../../src/lib/pki/codec/index.ts";

describe("DER", () => {
  test("what is written is read, whatever its length", async () => {
    await fc.assert(
      fc.property(fc.array(fc.uint8Array({ maxLength: 70_000 }), { maxLength: 3 }), (parts) => {
        const list = readElements(readDer(sequence(...parts.map(octets)), SEQUENCE("list")).content);
        expect(list?.map(({ content }) => Buffer.from(content))).toEqual(parts.map((part) => Buffer.from(part)));
      }),
      { numRuns: 30 },
    );
  });

  test.each(["1.2.840.113549.1.1.11", "2.5.29.17", "2.16.840.1.113730.4.1"])("the object identifier %s is read back", (id) => {
    expect(objectIdText(oid(id).subarray(2))).toBe(id);
  });

  test.each([
    ["30", "syntax error: truncated tag or length"],
    ["30800000", "syntax error: indefinite length found (not DER)"],
    ["3004020101", "syntax error: data truncated"],
    ["308103020101", "structure error: non-minimal length"],
    ["30820003020101", "structure error: superfluous leading zeros in length"],
    ["30850000000003020101", "structure error: length too large"],
    ["1f0100", "syntax error: truncated tag or length"],
  ])("%s is refused with Go's words: %s", (hex, text) => {
    expect(() => readDer(Buffer.from(hex, "hex"), undefined)).toThrow(new DerError(`asn1: ${text}`));
  });

  test("files that OpenSSL reads may have longer lengths than needed, and nothing else", () => {
    const contentOf = (hex: string) => readElements(Buffer.from(hex, "hex"))?.map(({ content }) => Buffer.from(content).toString("hex"));
    expect(contentOf("308103020101")).toEqual(["020101"]);
    expect(contentOf("30820003020101")).toEqual(["020101"]);
    for (const hex of ["3080020101", "3004020101", "30850000000003020101", "30"]) expect(contentOf(hex)).toBeUndefined();
  });
});

describe("PEM", () => {
  test("what is written is read, in lines of 64 characters", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 500 }), (bytes) => {
        const pem = writePem("X", bytes);
        expect(Math.max(...pem.split("\n").map((line) => line.length))).toBeLessThanOrEqual(64);
        expect(pemBlocks(pem)).toEqual([{ type: "X", hasHeaders: false, bytes: Uint8Array.from(bytes) }]);
      }),
    );
  });

  test("the certificates of a bundle are found between other text", () => {
    const [one, two] = [1, 2].map((byte) => writePem("CERTIFICATE", Uint8Array.of(byte)).trim());
    expect(certificatePems(`# first\n${one}\r\n${writePem("X", Uint8Array.of(3))}second: ${two}`)).toEqual([one, two]);
    expect(certificatePems("-----BEGIN CERTIFICATE-----")).toEqual([]);
  });
});

describe("a JSON web token", () => {
  const text = jwtText({ alg: "none" }, { sub: "ann" });
  const token = signedJwt(text, Uint8Array.of(1));

  test("is read back", () => {
    const jwt = readJwt(token, { spelling: "canonical" });
    expect(jwt).toMatchObject({ header: { alg: "none" }, signed: text });
    expect([...(jwt?.signature ?? [])]).toEqual([1]);
    expect(jwt?.claims()).toEqual({ sub: "ann" });
  });

  test("has one spelling, if it must", () => {
    // The last four bits of "AQ" and "AR" do not belong to the byte.
    for (const other of [`${text}.AR`, `${token}=`, `${token}\n`]) {
      expect(readJwt(other, { spelling: "canonical" })).toBeUndefined();
      expect([...(readJwt(other, { spelling: "any" })?.signature ?? [])]).toEqual([1]);
    }
  });

  test.each(["", "a.b", `${token}.`, `bnVsbA.${text}`, `!.${text}`])("%j is none", (other) => {
    expect(readJwt(other, { spelling: "any" })).toBeUndefined();
  });
});
