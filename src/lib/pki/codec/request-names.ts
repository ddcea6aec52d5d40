import { type Bytes, equalBytes, latin1, utf8Text } from "../../base/index.ts";
import { type DerElement, elementsIn, readElements } from "./der-read.ts";
import { oid, TAG, tagged } from "./der-write.ts";
import { OBJECT_IDS } from "./object-ids.ts";
import type { CertificateRequest } from "./request.ts";
import { namesOfExtendedUsage, namesOfKeyUsage } from "./usages.ts";

/** What a certificate request asks to have certified. */
export interface RequestedNames {
  /** The last one, if there are several: Go and Kubernetes read it. */
  readonly commonName: string;
  /** Groups, for Kubernetes. */
  readonly organizations: readonly string[];
  readonly dnsNames: readonly string[];
  readonly ips: readonly string[];
  readonly emails: readonly string[];
  readonly uris: readonly string[];
  /** Set if the request has more common names, or alternative names of other types. Clients may match a host against those too. */
  readonly hasOtherNames?: true;
  /** From the request itself, with Kubernetes' names. A signer decides by those of the CertificateSigningRequest. */
  readonly usages: readonly string[];
}

const ID = {
  commonName: oid(OBJECT_IDS.commonName),
  organization: oid(OBJECT_IDS.organization),
  extensionRequest: oid(OBJECT_IDS.extensionRequest),
  alternativeNames: oid(OBJECT_IDS.alternativeNames),
  keyUsage: oid(OBJECT_IDS.keyUsage),
  extendedUsage: oid(OBJECT_IDS.extendedUsage),
};
/** GeneralName's tags: RFC 5280 4.2.1.6. */
const NAME = { email: 0x81, dns: 0x82, uri: 0x86, ip: 0x87 } as const;
const LISTED_NAMES: ReadonlySet<number> = new Set(Object.values(NAME));
/** otherName, x400Address, directoryName, ediPartyName and registeredID. */
const OTHER_NAMES: ReadonlySet<number> = new Set([0xa0, 0xa3, 0xa4, 0xa5, 0x88]);
const ATTRIBUTES = 0xa0;
/**
 * UTF8String, PrintableString, TeletexString, IA5String: one byte per character for the names of groups. In wider strings, "system:masters"
 * would pass a signer's checks unseen, and would be a group again when the certificate is read.
 */
const TEXT_TAGS: ReadonlySet<number> = new Set([0x0c, 0x13, 0x14, 0x16]);

/** Type and value of each part of the subject. */
const subjectParts = ({ subject }: CertificateRequest): readonly (readonly DerElement[])[] =>
  elementsIn(subject).flatMap((relative) => elementsIn(relative).map(elementsIn));

const joined = (tag: number, parts: readonly Bytes[]): Bytes => tagged(tag, Buffer.concat(parts));

/**
 * Whether the subject is exactly the DER encoding of what `requestedNames` reads from it. OpenSSL also accepts BER and wide strings, in
 * which a group could slip past the checks.
 */
export function hasPlainSubject({ subject }: CertificateRequest): boolean {
  const rewritePart = (part: DerElement): Bytes[] => {
    const [type, value] = elementsIn(part);
    if (type === undefined || value === undefined || !TEXT_TAGS.has(value.tag)) return [];
    return [joined(TAG.sequence, [tagged(TAG.oid, type.content), tagged(value.tag, value.content)])];
  };
  const relatives = elementsIn(subject).map((relative) => joined(TAG.set, elementsIn(relative).flatMap(rewritePart)));
  return equalBytes(joined(TAG.sequence, relatives), subject.whole);
}

/** Like `hasPlainSubject`, for the alternative names. OpenSSL also accepts a name or an address that is encoded in several pieces. */
export function hasPlainAlternativeNames(request: CertificateRequest): boolean {
  const extension = extensionOf(request, ID.alternativeNames);
  const names = elementsIn(elementsIn(extension)[0])
    .filter(({ tag }) => LISTED_NAMES.has(tag) || OTHER_NAMES.has(tag))
    .map(({ tag, content }) => tagged(tag, content));
  return extension === undefined || equalBytes(joined(TAG.sequence, names), extension.content);
}

/** The value of a requested extension; undefined if the request does not contain it. */
function extensionOf({ attributes }: CertificateRequest, id: Bytes): DerElement | undefined {
  const list = readElements(attributes)?.find(({ tag }) => tag === ATTRIBUTES);
  for (const attribute of elementsIn(list)) {
    const [type, values] = elementsIn(attribute);
    if (type === undefined || !equalBytes(type.whole, ID.extensionRequest)) continue;
    for (const extension of elementsIn(elementsIn(values)[0])) {
      const [name, ...rest] = elementsIn(extension);
      if (name !== undefined && equalBytes(name.whole, id)) return rest.at(-1);
    }
  }
  return undefined;
}
/** The requested alternative names (GeneralNames), as DER; undefined if there are none. */
export const alternativeNamesOf = (request: CertificateRequest): Bytes | undefined => extensionOf(request, ID.alternativeNames)?.content;

export function requestedNames(request: CertificateRequest): RequestedNames {
  const parts = subjectParts(request);
  const texts = (id: Bytes): readonly string[] =>
    parts.flatMap(([type, value]) =>
      type !== undefined && value !== undefined && equalBytes(id, type.whole) ? [utf8Text(value.content)] : [],
    );
  const alternatives = elementsIn(elementsIn(extensionOf(request, ID.alternativeNames))[0]);
  const namesWith = (tag: number): readonly Bytes[] => alternatives.filter((name) => name.tag === tag).map(({ content }) => content);
  const commonNames = texts(ID.commonName);
  const hasOtherNames = commonNames.length > 1 || alternatives.some(({ tag }) => !LISTED_NAMES.has(tag));
  return {
    commonName: commonNames.at(-1) ?? "",
    organizations: texts(ID.organization),
    dnsNames: namesWith(NAME.dns).map(latin1),
    ips: namesWith(NAME.ip).map(ipText),
    emails: namesWith(NAME.email).map(latin1),
    uris: namesWith(NAME.uri).map(latin1),
    ...(hasOtherNames && { hasOtherNames }),
    usages: [
      ...namesOfKeyUsage(elementsIn(extensionOf(request, ID.keyUsage))[0]),
      ...namesOfExtendedUsage(elementsIn(extensionOf(request, ID.extendedUsage))[0]),
    ],
  };
}

/** "10.0.0.1", "fe80::1". Bytes of another number are no address: they are written as they are, so that a signer sees that there is one. */
function ipText(bytes: Bytes): string {
  if (bytes.length === 4) return bytes.join(".");
  const hex = Buffer.from(bytes).toString("hex");
  // The URL parser writes IPv6 addresses in their canonical form.
  return bytes.length === 16 ? new URL(`http://[${hex.match(/.{4}/g)?.join(":")}]`).hostname.slice(1, -1) : hex;
}
