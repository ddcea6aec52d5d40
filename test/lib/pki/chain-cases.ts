import { createPrivateKey, createPublicKey, X509Certificate } from "node:crypto";
import { subjectOf, writeCertificate, writeName } from "../../../src/lib/pki/certificate.ts";
import { boolean, integer, octets, oid, sequence } from "../../../src/lib/pki/codec/index.ts";
import { basicConstraints, usageExtensions } from "../../../src/lib/pki/extensions.ts";
import { type Issued, keyPemOf, newKeyPair } from "../../../src/lib/pki/index.ts";

export const DAY_MS = 86_400_000;
const CA = [basicConstraints("any"), ...usageExtensions(["cert sign"])];
const CLIENT = usageExtensions(["client auth"]);
const extension = (id: string, value: Buffer, isCritical: boolean) =>
  sequence(oid(id), ...(isCritical ? [boolean(true)] : []), octets(value));
const limitedTo = (length: number) => [extension("2.5.29.19", sequence(boolean(true), integer(Uint8Array.of(length))), true)];
const unknown = (isCritical: boolean) => extension("1.3.9999.1", sequence(), isCritical);

/** Creates a certificate that is signed by `by`, or self-signed. `days` is its validity relative to now. It reuses the key of `of`. */
export function make(
  name: string,
  { by, of, days = [-5, 9], extensions = CA }: { by?: Issued; of?: Issued; days?: number[]; extensions?: readonly Uint8Array[] } = {},
): Issued {
  const keyPem = of?.keyPem ?? keyPemOf(newKeyPair());
  const subject = writeName({ commonName: name });
  const [from, to] = days.map((day) => new Date(Date.now() + day * DAY_MS)) as [Date, Date];
  const issuer = by === undefined ? subject : subjectOf(new X509Certificate(by.certPem));
  const signer = createPrivateKey(by?.keyPem ?? keyPem);
  return {
    keyPem,
    certPem: writeCertificate({ subject, issuer, key: createPublicKey(keyPem), signer, validity: { from, to }, extensions }),
  };
}
/** Creates a new client certificate on each call, so that no listener has it cached. */
export const user = (by: Issued, more = {}): Issued => make("alice", { by, extensions: CLIENT, ...more });

const [PAST, FUTURE] = [
  [-5, -1],
  [1, 99],
];
const root = make("root");
const middle = make("middle", { by: root });
const oldRoot = make("old", { days: PAST });
const currentOldRoot = make("old", { of: oldRoot });
const cross = make("root", { of: root, by: oldRoot, days: [-5, 99] });
const stranger = make("stranger");

/** Returns a client certificate and its CAs in the given order. 0 is the root, and the highest number is the client's issuer. */
function inOrder(...order: number[]): Issued[] {
  const line = [root];
  for (let i = 1; i <= Math.max(...order); i++) line.push(make(`level ${i} of ${order.join("")}`, { by: line.at(-1) as Issued }));
  return [user(line.at(-1) as Issued), ...order.map((i) => line[i] as Issued)];
}
function below(extensions: readonly Uint8Array[], by = root): Issued[] {
  const issuer = make("issuer", { by, extensions });
  return [user(issuer), issuer];
}
function belowLimit(length: number): Issued[] {
  const limited = make("limited", { by: root, extensions: limitedTo(length) });
  return [...below(CA, limited), limited];
}
/** Returns a chain with two paths: the client's issuer has a valid certificate from `root`, and a `faulty` one from `stranger`. */
function twoWays(faulty: object): Issued[] {
  const issuer = make("both", { by: root });
  return [user(issuer), issuer, make("both", { of: issuer, by: stranger, ...faulty })];
}

export interface ChainCase {
  readonly name: string;
  readonly sent: readonly Issued[];
  readonly bundle: readonly Issued[];
  /** The names of the bundle's certificates to which a valid chain leads. If there are none, the client is rejected. */
  readonly trustedBy: readonly string[];
}
const row = (name: string, sent: Issued[], trustedBy: string[], bundle = [root]): ChainCase => ({ name, sent, bundle, trustedBy });

/** The expected results are those of `Certificate.Verify` in Go's crypto/x509 for a client certificate. */
export const CHAIN_CASES: readonly ChainCase[] = [
  row("two intermediates in order", inOrder(2, 1), ["root"]),
  row("the CA bundle in root-first order", inOrder(0, 1, 2), ["root"]),
  row("three intermediates out of order", inOrder(1, 2, 3), ["root"]),
  row("four intermediates, shuffled, one twice", inOrder(3, 1, 0, 2, 2, 4), ["root"]),
  row("a gap between intermediates", inOrder(3, 1), []),
  row("an unrelated CA in between", [user(middle), stranger, middle], ["root"]),
  row("an expired intermediate before its renewal", [user(middle), make("middle", { of: middle, by: root, days: PAST }), middle], ["root"]),
  row(
    "a future intermediate before the current one",
    [user(middle), make("middle", { of: middle, by: root, days: FUTURE }), middle],
    ["root"],
  ),
  row("a root and its later renewal", [user(root)], ["root"], [make("root", { of: root, days: FUTURE }), root]),
  row("an expired root and its renewal", [user(root)], ["root"], [make("root", { of: root, days: PAST }), root]),
  row("two roots of one name", [user(root)], ["root"], [root, make("root")]),
  row("a root, its cross-certificate and the expired old root", [user(root)], ["root"], [root, cross, oldRoot]),
  row("a cross-certificate to the trusted old root", [user(root), cross], ["old"], [currentOldRoot]),
  row("a cross-certificate to the expired old root", [user(root), cross], [], [oldRoot]),
  row("cross-certificates in a loop", [user(root), cross, make("old", { of: oldRoot, by: root })], [], [stranger]),
  row("a trusted intermediate and its root", [user(middle), middle], ["middle", "root"], [root, middle]),
  row("a root that is not valid yet", [user(root)], [], [make("root", { of: root, days: FUTURE })]),
  row("an expired user", [user(root, { days: PAST })], []),
  row("a user without purposes", [user(root, { extensions: [basicConstraints("none")] })], ["root"]),
  row("a server's certificate", [user(root, { extensions: usageExtensions(["server auth"]) })], []),
  row("a user with an unknown extension", [user(root, { extensions: [unknown(false)] })], ["root"]),
  row("a user with an unknown critical extension", [user(root, { extensions: [unknown(true)] })], []),
  row("a signature by another key of the root's name", [user(make("root"))], []),
  row("an issuer that is no CA", below([basicConstraints("none")]), []),
  row("an issuer without basic constraints", below(usageExtensions(["cert sign"])), []),
  row("an issuer whose key may not sign certificates", below([basicConstraints("any"), ...usageExtensions(["crl sign"])]), []),
  row("an issuer for clients", below([...CA, ...CLIENT]), ["root"]),
  row("an issuer for servers", below([...CA, ...usageExtensions(["server auth"])]), []),
  row("a path length that is met", belowLimit(1), ["root"]),
  row("a path length that is exceeded", belowLimit(0), []),
  // In these rows the TLS handshake succeeds through the first path, so it does not validate the second.
  row("a second way", twoWays({}), ["root", "stranger"], [root, stranger]),
  row("a second way that has expired", twoWays({ days: PAST }), ["root"], [root, stranger]),
  row("a second way through no CA", twoWays({ extensions: [basicConstraints("none")] }), ["root"], [root, stranger]),
  row("a second way for servers", twoWays({ extensions: [...CA, ...usageExtensions(["server auth"])] }), ["root"], [root, stranger]),
  row("a second way with an unknown critical extension", twoWays({ extensions: [...CA, unknown(true)] }), ["root"], [root, stranger]),
  row("a second way that is too long", twoWays({}), ["root"], [root, make("stranger", { of: stranger, extensions: limitedTo(0) })]),
];
