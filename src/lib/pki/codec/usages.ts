import type { Bytes } from "../../base/index.ts";
import { type DerElement, elementsIn, objectIdText } from "./der-read.ts";
import { bits, oid, sequence } from "./der-write.ts";

/** Kubernetes' names of the bits of KeyUsage, the first bit highest (RFC 5280 4.2.1.3). "signing" is another name of the first. */
const KEY_USAGES: readonly (readonly [name: string, bit: number])[] = [
  ["digital signature", 0x100],
  ["signing", 0x100],
  ["content commitment", 0x80],
  ["key encipherment", 0x40],
  ["data encipherment", 0x20],
  ["key agreement", 0x10],
  ["cert sign", 0x08],
  ["crl sign", 0x04],
  ["encipher only", 0x02],
  ["decipher only", 0x01],
];
/** Kubernetes' names of ExtendedKeyUsage's purposes, in the order in which Go's x509 writes them. */
const PURPOSES: readonly (readonly [name: string, id: string])[] = [
  ["any", "2.5.29.37.0"],
  ["server auth", "1.3.6.1.5.5.7.3.1"],
  ["client auth", "1.3.6.1.5.5.7.3.2"],
  ["code signing", "1.3.6.1.5.5.7.3.3"],
  ["email protection", "1.3.6.1.5.5.7.3.4"],
  ["s/mime", "1.3.6.1.5.5.7.3.4"],
  ["ipsec end system", "1.3.6.1.5.5.7.3.5"],
  ["ipsec tunnel", "1.3.6.1.5.5.7.3.6"],
  ["ipsec user", "1.3.6.1.5.5.7.3.7"],
  ["timestamping", "1.3.6.1.5.5.7.3.8"],
  ["ocsp signing", "1.3.6.1.5.5.7.3.9"],
  ["microsoft sgc", "1.3.6.1.4.1.311.10.3.3"],
  ["netscape sgc", "2.16.840.1.113730.4.1"],
];

/** The value of a KeyUsage extension; undefined if none of the usages has a bit. */
export function keyUsageOf(usages: readonly string[]): Buffer | undefined {
  const value = KEY_USAGES.reduce((sum, [name, bit]) => (usages.includes(name) ? sum | bit : sum), 0);
  if (value === 0) return undefined;
  // Nine bits: the last one is in a byte of its own, and trailing zeros are left out.
  const [first, second] = [value >> 1, (value & 1) << 7];
  return second === 0 ? bits(Uint8Array.of(first), Math.log2(first & -first)) : bits(Uint8Array.of(first, second), 7);
}

/** The value of an ExtendedKeyUsage extension; undefined if none of the usages is a purpose. */
export function extendedUsageOf(usages: readonly string[]): Buffer | undefined {
  const ids = new Set(PURPOSES.filter(([name]) => usages.includes(name)).map(([, id]) => id));
  return ids.size === 0 ? undefined : sequence(...[...ids].map(oid));
}

/** The usages that a KeyUsage's bit string names. */
export function namesOfKeyUsage(value: DerElement | undefined): readonly string[] {
  const [, high = 0, low = 0]: Bytes | readonly number[] = value?.content ?? [];
  const set = (high << 1) | (low >> 7);
  return KEY_USAGES.flatMap(([name, bit]) => ((set & bit) !== 0 && name !== "signing" ? [name] : []));
}
/** The usages that an ExtendedKeyUsage names. Purposes that Kubernetes has no name for are left out. */
export function namesOfExtendedUsage(value: DerElement | undefined): readonly string[] {
  return elementsIn(value).flatMap(({ content }) => {
    const id = objectIdText(content);
    return PURPOSES.find(([, purpose]) => purpose === id)?.[0] ?? [];
  });
}
