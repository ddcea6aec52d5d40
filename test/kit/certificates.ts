import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Issued, issue, type LeafRequest, makeCa } from "../../src/lib/pki/index.ts";

/** An authority in a directory of its own, and what it signs as files. */
export class TestCa {
  readonly directory = mkdtempSync(join(tmpdir(), "trimast-ca-"));
  readonly ca: Issued;
  readonly caFile: string;

  constructor(name = "test-ca") {
    this.ca = makeCa({ commonName: name, days: 2 });
    this.caFile = this.write("ca.pem", this.ca.certPem);
  }
  write(name: string, content: string | Uint8Array): string {
    const path = join(this.directory, name);
    writeFileSync(path, content);
    return path;
  }
  /** Good for 127.0.0.1 and localhost on both sides of a handshake unless told otherwise. */
  issue(name: string, request: LeafRequest = {}): Issued & { readonly certFile: string; readonly keyFile: string } {
    const made = issue(this.ca, { commonName: name, dnsNames: ["localhost"], ips: ["127.0.0.1"], ...request });
    return { ...made, certFile: this.write(`${name}.pem`, made.certPem), keyFile: this.write(`${name}.key`, made.keyPem) };
  }
  remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Jane of devs and ops, with a name, an address and a mailbox; made by openssl. */
export const JANES_REQUEST = `-----BEGIN CERTIFICATE REQUEST-----
MIIBJzCBzQIBADAsMQ0wCwYDVQQKDARkZXZzMQwwCgYDVQQKDANvcHMxDTALBgNV
BAMMBGphbmUwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATK/gXBdfAhmGhqKi/b
o3ca/Ivb6htmrxo6/YxuMxdsKY94hXFsxHAYHC+eNh7cMd2GaJjUHoNQgSAGYclk
gnjuoD8wPQYJKoZIhvcNAQkOMTAwLjAsBgNVHREEJTAjggxqYW5lLmV4YW1wbGWH
BAoAAAeBDWpAZXhhbXBsZS5vcmcwCgYIKoZIzj0EAwIDSQAwRgIhAPYIWO4I1rKi
piMoDsMpEKZjNabrhWhDAdLxEsRIRVT9AiEAiRzkAi6227HkdoFl2NBt/VL7hiRd
q7OwSSgPD2Ho9Gk=
-----END CERTIFICATE REQUEST-----
`;

/** The kubelet of node n1, as it asks when it joins; made by openssl. */
export const KUBELETS_REQUEST = `-----BEGIN CERTIFICATE REQUEST-----
MIHsMIGSAgEAMDAxFTATBgNVBAoMDHN5c3RlbTpub2RlczEXMBUGA1UEAwwOc3lz
dGVtOm5vZGU6bjEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATZd1A2MS+qvzqX
pbGVDzAj5ElOsTarnjqtVV2K6oXu593zg2jiFnpKh7QsofdqxKa1q1slnM6zImdU
KSL6il+boAAwCgYIKoZIzj0EAwIDSQAwRgIhAKZrNXuZBxJCptnlbAZbKPta0O5K
+Y1g7QZEW01V4wb5AiEAg921x4l09x9007yqGRf4NUVPTVwXCbblv2/WvAJtA24=
-----END CERTIFICATE REQUEST-----
`;
