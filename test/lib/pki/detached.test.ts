import { expect, test } from "vitest";
import { detachedSignature } from "../../../src/lib/pki/index.ts";

test("a detached signature is the one that kubeadm computes", () => {
  // Made with openssl dgst -sha256 -hmac secret, over the header and the content in base64url.
  expect(detachedSignature("apiVersion: v1\n", { id: "abcdef", secret: "secret" })).toBe(
    "eyJhbGciOiJIUzI1NiIsImtpZCI6ImFiY2RlZiJ9..oj05UinKLYUgDlBjUqw8OyjW4czm2hms5xHrl5N4Bpo",
  );
});
