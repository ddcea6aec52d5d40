import type { KeyObject } from "node:crypto";
import { isIP } from "node:net";
import { type Bytes, fromLatin1 } from "../base/index.ts";
import { keyIdOf } from "./certificate.ts";
import { boolean, extendedUsageOf, implicit, integer, keyUsageOf, OBJECT_IDS, octets, oid, sequence } from "./codec/index.ts";

/** Names that a certificate is for, besides its subject. */
export interface AlternativeNames {
  readonly dnsNames?: readonly string[];
  readonly ips?: readonly string[];
}

function extension(id: string, value: Bytes, { critical }: { readonly critical: boolean }): Buffer {
  return sequence(oid(id), ...(critical ? [boolean(true)] : []), octets(value));
}

const AUTHORITIES = {
  none: sequence(),
  /** Signs leaves only. */
  "of leaves": sequence(boolean(true), integer(Uint8Array.of(0))),
  any: sequence(boolean(true)),
};
export const basicConstraints = (authority: keyof typeof AUTHORITIES): Buffer =>
  extension(OBJECT_IDS.basicConstraints, AUTHORITIES[authority], { critical: true });

/** KeyUsage and ExtendedKeyUsage, as far as these usages (Kubernetes' names) need them. */
export function usageExtensions(usages: readonly string[]): readonly Buffer[] {
  const [keyUsage, extendedUsage] = [keyUsageOf(usages), extendedUsageOf(usages)];
  return [
    ...(keyUsage === undefined ? [] : [extension(OBJECT_IDS.keyUsage, keyUsage, { critical: true })]),
    ...(extendedUsage === undefined ? [] : [extension(OBJECT_IDS.extendedUsage, extendedUsage, { critical: false })]),
  ];
}

/** GeneralNames, as DER; undefined if there are none. */
export function writeAlternativeNames({ dnsNames = [], ips = [] }: AlternativeNames): Buffer | undefined {
  const names = [...dnsNames.map((name) => implicit(2, fromLatin1(name))), ...ips.map((ip) => implicit(7, ipBytes(ip)))];
  return names.length === 0 ? undefined : sequence(...names);
}
/** Critical if the certificate has no other name (RFC 5280 4.2.1.6). */
export const alternativeNames = (names: Bytes | undefined, options: { readonly critical: boolean }): readonly Buffer[] =>
  names === undefined ? [] : [extension(OBJECT_IDS.alternativeNames, names, options)];

export const authorityKeyId = (id: Bytes): Buffer => extension(OBJECT_IDS.authorityKeyId, sequence(implicit(0, id)), { critical: false });
export const subjectKeyId = (key: KeyObject): Buffer => extension(OBJECT_IDS.subjectKeyId, octets(keyIdOf(key)), { critical: false });

/** Four bytes, or sixteen. */
function ipBytes(ip: string): Buffer {
  if (isIP(ip) === 4) return Buffer.from(ip.split(".").map(Number));
  if (isIP(ip) !== 6) throw new RangeError(`${ip} is not an IP address`);
  // The URL parser writes IPv6 in its one canonical form.
  const [head = "", tail] = new URL(`http://[${ip}]`).hostname.slice(1, -1).split("::");
  const groupsOf = (text: string): readonly string[] => (text === "" ? [] : text.split(":"));
  const [front, back] = [groupsOf(head), groupsOf(tail ?? "")];
  const groups = [...front, ...Array.from({ length: 8 - front.length - back.length }, () => "0"), ...back];
  return Buffer.from(groups.flatMap((g) => [Number.parseInt(g, 16) >> 8, Number.parseInt(g, 16) & 0xff]));
}
