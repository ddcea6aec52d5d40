import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, X509Certificate } from "node:crypto";
import type { Bytes } from "../base/index.ts";
import { authorityKeyIdOf, keyIdOf, type Subject, subjectOf, type Validity, writeCertificate, writeName } from "./certificate.ts";
import {
  type AlternativeNames,
  alternativeNames,
  authorityKeyId,
  basicConstraints,
  subjectKeyId,
  usageExtensions,
  writeAlternativeNames,
} from "./extensions.ts";
import { BACKDATE_MS_MAX, BACKDATE_SHARE, CA_DAYS, LEAF_DAYS } from "./limits.ts";

/** A certificate and its key, as PEM. */
export interface Issued {
  readonly certPem: string;
  /** The private key, in the format of `keyPemOf`. */
  readonly keyPem: string;
}
/** From when and how long a certificate is valid. */
export interface Lifetime {
  /** Default: its kind's usual life. Never beyond its CA's own end. */
  readonly days?: number;
  /** Default: a little before now. */
  readonly notBefore?: Date;
}
export interface LeafRequest extends Subject, AlternativeNames, Lifetime {
  /** What it may be used for in a handshake. Default: both. */
  readonly usages?: readonly ("server" | "client")[];
}
interface KeyPair {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

const DAY_MS = 86_400_000;
const CA_USAGES = ["digital signature", "cert sign", "crl sign"];

/** A new authority: ECDSA P-256, valid for ten years by default. It signs leaves only. */
export function makeCa(options: Subject & Lifetime = {}): Issued {
  const subject = writeName({ commonName: options.commonName ?? "trimast-ca", organizations: options.organizations ?? [] });
  return selfSignedCa(newKeyPair(), subject, validityOf(options.days ?? CA_DAYS, options.notBefore));
}

/**
 * A new certificate for an authority's existing key: what the key has signed stays valid, and clients that trust the old certificate trust
 * the new one. The name is that of the old certificate, if it can still be read.
 */
export function renewCa(keyPem: string, options: Subject & { readonly old?: X509Certificate | undefined }): Issued {
  const privateKey = createPrivateKey(keyPem);
  const subject = options.old === undefined ? writeName(options) : subjectOf(options.old);
  return selfSignedCa({ privateKey, publicKey: createPublicKey(privateKey) }, subject, widen(validityOf(CA_DAYS), options.old));
}

/**
 * Returns the validity period for a leaf that is stored on disk. It starts when the CA does, and covers the whole period of the leaf that
 * it replaces. If the clock is wrong now, in either direction, the leaf is still valid after the clock is corrected.
 */
export function lastingLifetime(ca: Issued, old: X509Certificate | undefined): Lifetime {
  const { from, to } = widen(validityOf(LEAF_DAYS), old);
  const fromMs = Math.min(from.getTime(), Date.parse(new X509Certificate(ca.certPem).validFrom));
  return { notBefore: new Date(fromMs), days: (to.getTime() - fromMs) / DAY_MS };
}
function widen({ from, to }: Validity, old: X509Certificate | undefined): Validity {
  const [oldFrom, oldTo] = [new Date(old?.validFrom ?? from), new Date(old?.validTo ?? to)];
  return { from: oldFrom < from ? oldFrom : from, to: oldTo > to ? oldTo : to };
}
/** A renewed certificate begins when the old one did, so it lasts longer than a new CA's. */
export const isRenewedCa = ({ validFrom, validTo }: X509Certificate): boolean =>
  Date.parse(validTo) - Date.parse(validFrom) > (CA_DAYS + 1) * DAY_MS;

function selfSignedCa(pair: KeyPair, subject: Bytes, validity: Validity): Issued {
  const extensions = [basicConstraints("of leaves"), ...usageExtensions(CA_USAGES)];
  return selfSignedBy(pair, { subject, validity, extensions });
}

/** A leaf under `ca`, with a new key. */
export function issue(ca: Issued, request: LeafRequest): Issued {
  const pair = newKeyPair();
  const authority = new X509Certificate(ca.certPem);
  const certPem = writeCertificate({
    subject: writeName(request),
    issuer: subjectOf(authority),
    key: pair.publicKey,
    signer: createPrivateKey(ca.keyPem),
    validity: endingWith(authority, validityOf(request.days ?? LEAF_DAYS, request.notBefore)),
    extensions: [
      basicConstraints("none"),
      ...leafExtensions(request, ["digital signature"]),
      subjectKeyId(pair.publicKey),
      authorityKeyId(authorityKeyIdOf(authority)),
    ],
  });
  return { certPem, keyPem: keyPemOf(pair) };
}

/** A certificate that is its own authority: clients trust it because they have a copy. */
export function selfSigned(request: LeafRequest): Issued {
  const extensions = [basicConstraints("any"), ...leafExtensions(request, ["digital signature", "cert sign"])];
  const validity = validityOf(request.days ?? LEAF_DAYS, request.notBefore);
  return selfSignedBy(newKeyPair(), { subject: writeName(request), validity, extensions });
}

function selfSignedBy(
  pair: KeyPair,
  parts: { readonly subject: Bytes; readonly validity: Validity; readonly extensions: readonly Bytes[] },
): Issued {
  const { publicKey, privateKey } = pair;
  const extensions = [...parts.extensions, subjectKeyId(publicKey), authorityKeyId(keyIdOf(publicKey))];
  const certPem = writeCertificate({ ...parts, issuer: parts.subject, key: publicKey, signer: privateKey, extensions });
  return { certPem, keyPem: keyPemOf(pair) };
}

function leafExtensions(request: LeafRequest, keyUsages: readonly string[]): readonly Bytes[] {
  const purposes = (request.usages ?? ["server", "client"]).map((side) => `${side} auth`);
  return [...usageExtensions([...keyUsages, ...purposes]), ...alternativeNames(writeAlternativeNames(request), { critical: false })];
}

export const newKeyPair = (): KeyPair => generateKeyPairSync("ec", { namedCurve: "P-256" });
/** The key formats that kubeadm writes: SEC 1 and PKCS #1. Java's fabric8 client assumes that every PKCS #8 key is RSA. */
const KEY_FORMS: Readonly<Record<string, "sec1" | "pkcs1">> = { ec: "sec1", rsa: "pkcs1" };
export const keyPemOf = ({ privateKey }: Pick<KeyPair, "privateKey">): string =>
  privateKey.export({ type: KEY_FORMS[privateKey.asymmetricKeyType ?? ""] ?? "pkcs8", format: "pem" }).toString();

const backdateMs = (days: number): number => Math.min(BACKDATE_MS_MAX, days * DAY_MS * BACKDATE_SHARE);
function validityOf(days: number, notBefore = new Date(Date.now() - backdateMs(days))): Validity {
  return { from: notBefore, to: new Date(notBefore.getTime() + Math.round(days * DAY_MS)) };
}
/** Shortened to the authority's own end. */
export function endingWith(authority: X509Certificate, { from, to }: Validity): Validity {
  const end = new Date(authority.validTo);
  return { from, to: to > end ? end : to };
}
