import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { parseRequest } from "../../../src/lib/pki/codec/index.ts";
import { signatureFault } from "../../../src/lib/pki/index.ts";
import { missingProgram } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";

const pss = (hash: string, salt: string): string[] => [`-${hash}`, "-sigopt", "rsa_padding_mode:pss", "-sigopt", `rsa_pss_saltlen:${salt}`];
function signed(key: readonly string[], how: readonly string[]): string {
  const made = ["req", "-new", "-nodes", "-subj", "/CN=x", "-keyout", "/dev/null", ...key, ...how];
  return execFileSync("openssl", made, { encoding: "utf8", stdio: "pipe" });
}
/** One for all: to find its primes takes longer than everything else. */
const directory = mkdtempSync(join(tmpdir(), "trimast-request-"));
afterAll(() => rmSync(directory, { recursive: true }));
const rsaKey = join(directory, "rsa.pem");
const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
writeFileSync(rsaKey, privateKey.export({ type: "pkcs8", format: "pem" }));
const RSA = ["-key", rsaKey];
const EC = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"];
const answered = (pem: string, change: (signature: Buffer) => void = () => {}): string | undefined => {
  const request = parseRequest(pem);
  if (request.kind !== "request") throw new Error(request.why);
  const signature = Buffer.from(request.signature);
  change(signature);
  return signatureFault({ ...request, signature });
};

describe.skipIf(lacks(missingProgram("openssl")))("the signature of a request", () => {
  test.each([
    ["RSA", RSA, ["-sha256"], "rsa"],
    ["RSA-PSS with SHA-256", RSA, pss("sha256", "digest"), "rsa"],
    ["RSA-PSS with SHA-384", RSA, pss("sha384", "digest"), "rsa"],
    ["RSA-PSS with SHA-512", RSA, pss("sha512", "digest"), "rsa"],
    ["ECDSA", EC, ["-sha384"], "ecdsa"],
    ["Ed25519", ["-newkey", "ed25519"], [], "ed25519"],
  ])("by %s is verified, and refused if one bit is different", (_name, key, how, refused) => {
    const pem = signed(key, how);
    expect(answered(pem)).toBeUndefined();
    expect(answered(pem, (signature) => signature.writeUInt8((signature.at(-1) as number) ^ 1, signature.length - 1))).toBe(refused);
  });

  test.each([
    ["RSA-PSS whose salt is of another length", pss("sha256", "20")],
    ["RSA-PSS with SHA-224", pss("sha224", "digest")],
    ["RSA with SHA-224", ["-sha224"]],
  ])("by %s is refused, as Go refuses it", (_name, how) => {
    expect(answered(signed(RSA, how))).toBe("unknown algorithm");
  });
});
