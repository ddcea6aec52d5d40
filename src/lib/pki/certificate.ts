import { createHash, type KeyObject, randomBytes, sign, type X509Certificate } from "node:crypto";
import { assertDefined, type Bytes, NO_BYTES } from "../base/index.ts";
import {
  bits,
  type DerElement,
  elementsIn,
  explicit,
  integer,
  OBJECT_IDS,
  objectIdText,
  oid,
  readElements,
  sequence,
  set,
  time,
  utf8Text,
  writePem,
} from "./codec/index.ts";
import { SERIAL_BYTES } from "./limits.ts";

export interface Subject {
  readonly commonName?: string;
  /** Groups, where Kubernetes reads the certificate. */
  readonly organizations?: readonly string[];
}
export interface Validity {
  readonly from: Date;
  readonly to: Date;
}

const SIGNATURE = sequence(oid(OBJECT_IDS.ecdsaWithSha256));
const VERSION_3 = explicit(0, integer(Uint8Array.of(2)));
/** The tags of the version and of the extensions in a certificate. */
const VERSION_TAG = 0xa0;
const EXTENSIONS_TAG = 0xa3;

/** A signed certificate, as PEM. Names and extensions are DER; the signer's key is ECDSA. */
export function writeCertificate(parts: {
  readonly subject: Bytes;
  readonly issuer: Bytes;
  readonly key: KeyObject;
  readonly signer: KeyObject;
  readonly validity: Validity;
  readonly extensions: readonly Bytes[];
}): string {
  const serial = randomBytes(SERIAL_BYTES);
  // Never zero, and short enough to be positive in 20 bytes.
  serial[0] = ((serial[0] ?? 0) & 0x7f) | 0x40;
  const body = sequence(
    VERSION_3,
    integer(serial),
    SIGNATURE,
    parts.issuer,
    sequence(time(parts.validity.from), time(parts.validity.to)),
    parts.subject,
    parts.key.export({ type: "spki", format: "der" }),
    explicit(3, sequence(...parts.extensions)),
  );
  return writePem("CERTIFICATE", sequence(body, SIGNATURE, bits(sign("sha256", body, parts.signer))));
}

/** Organizations first, the common name last, as `openssl` and Go print them. */
export function writeName({ commonName, organizations }: Subject): Buffer {
  const part = (id: string, text: string): Buffer => set(sequence(oid(id), utf8Text(text)));
  return sequence(
    ...(organizations ?? []).map((o) => part(OBJECT_IDS.organization, o)),
    ...(commonName === undefined ? [] : [part(OBJECT_IDS.commonName, commonName)]),
  );
}

/** The identifier of a key: the hash of its bits alone (RFC 5280 4.2.1.2, method 1). */
export function keyIdOf(key: KeyObject): Buffer {
  const [info] = readElements(key.export({ type: "spki", format: "der" })) ?? [];
  const keyBits = assertDefined(elementsIn(info)[1], "a public key's bits").content.subarray(1);
  return createHash("sha1").update(keyBits).digest();
}

/** The identifier that an authority's certificate gives its key. It may be made by any method, and leaves must repeat it. */
export function authorityKeyIdOf(authority: X509Certificate): Bytes {
  const extension = extensionsOf(authority).find(({ id }) => id === OBJECT_IDS.subjectKeyId);
  return extension === undefined ? keyIdOf(authority.publicKey) : (extension.value?.content ?? NO_BYTES);
}

export interface Extension {
  readonly id: string;
  readonly isCritical: boolean;
  readonly value: DerElement | undefined;
}
export function extensionsOf(certificate: X509Certificate): readonly Extension[] {
  const [list] = elementsIn(fieldsOf(certificate).find(({ tag }) => tag === EXTENSIONS_TAG));
  return elementsIn(list).map((extension) => {
    const [name, ...rest] = elementsIn(extension);
    // The flag is left out if it is false.
    const isCritical = rest.length > 1 && rest[0]?.content[0] !== 0;
    return { id: objectIdText(name?.content ?? NO_BYTES), isCritical, value: elementsIn(rest.at(-1))[0] };
  });
}
export function isVersion1(certificate: X509Certificate): boolean {
  const [first] = fieldsOf(certificate);
  return first !== undefined && first.tag !== VERSION_TAG;
}

/** A certificate's subject, byte for byte: a leaf whose issuer differs in one string type is not a child of its authority. */
export function subjectOf(certificate: X509Certificate): Bytes {
  const fields = fieldsOf(certificate);
  // Certificates of version 1 do not contain the version.
  return assertDefined(fields[fields[0]?.tag === VERSION_TAG ? 5 : 4], "a certificate's subject").whole;
}
function fieldsOf(certificate: X509Certificate): readonly DerElement[] {
  const [whole] = readElements(certificate.raw) ?? [];
  return elementsIn(elementsIn(whole)[0]);
}
