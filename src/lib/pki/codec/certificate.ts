import { type Bytes, equalBytes, latin1 } from "../../base/index.ts";
import { BIT_STRING, type DerElement, DerError, elementsIn, INTEGER, objectIdText, readDer, readFields, SEQUENCE } from "./der-read.ts";
import { TAG } from "./der-write.ts";
import { OBJECT_IDS } from "./object-ids.ts";
import { readKeyParameters } from "./public-key.ts";

/** The parts of an X.509 certificate that validation reads. */
export interface ParsedCertificate {
  readonly isCa: boolean;
  /** This is the SubjectPublicKeyInfo, as DER. */
  readonly publicKey: Bytes;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly dnsNames: readonly string[];
  readonly emails: readonly string[];
}

const [VERSION_TAG, EXTENSIONS_TAG, EMAIL_TAG, DNS_TAG] = [0xa0, 0xa3, 0x81, 0x82];
const [BOOLEAN_TAG, UTC_TIME_TAG, GENERALIZED_TIME_TAG] = [0x01, 0x17, 0x18];
const ALGORITHM = SEQUENCE("AlgorithmIdentifier");
const BODY = [INTEGER, ALGORITHM, SEQUENCE("issuer"), SEQUENCE("validity"), SEQUENCE("subject"), SEQUENCE("publicKeyInfo")];
type Body = readonly [DerElement, DerElement, DerElement, DerElement, DerElement, DerElement];

/** Parses a certificate in DER without verifying its signature. Returns undefined if it is malformed. */
export function parseCertificate(der: Bytes): ParsedCertificate | undefined {
  try {
    return readCertificate(der);
  } catch (error) {
    if (error instanceof DerError) return undefined;
    throw error;
  }
}

function readCertificate(der: Bytes): ParsedCertificate {
  const certificate = readDer(der, SEQUENCE("certificate"));
  if (certificate.whole.length < der.length) throw new DerError("trailing data");
  const [body, outerAlgorithm] = readFields(certificate.content, SEQUENCE("tbsCertificate"), ALGORITHM, BIT_STRING) as [
    DerElement,
    DerElement,
  ];
  const first = readDer(body.content, undefined);
  const fields = body.content.subarray(first.tag === VERSION_TAG ? first.whole.length : 0);
  const [serial, algorithm, , validity, , key] = readFields(fields, ...BODY) as Body;
  if ((serial.content[0] ?? 0x80) >= 0x80) throw new DerError("negative serial number");
  if (!equalBytes(algorithm.whole, outerAlgorithm.whole)) throw new DerError("the two signature algorithms differ");
  if (readKeyParameters(key.whole) === undefined) throw new DerError("malformed public key");
  const [notBefore, notAfter] = readFields(validity.content, undefined, undefined) as [DerElement, DerElement];
  const extensions = readExtensions(body);
  const [caFlag] = elementsIn(extensions.get(OBJECT_IDS.basicConstraints));
  const names = elementsIn(extensions.get(OBJECT_IDS.alternativeNames));
  const listNames = (tag: number): readonly string[] => names.filter((name) => name.tag === tag).map(({ content }) => latin1(content));
  return {
    isCa: caFlag?.tag === BOOLEAN_TAG && caFlag.content[0] === 0xff,
    publicKey: key.whole,
    notBeforeMs: readTimeMs(notBefore),
    notAfterMs: readTimeMs(notAfter),
    dnsNames: listNames(DNS_TAG),
    emails: listNames(EMAIL_TAG),
  };
}

/** Returns the value of each extension by its object identifier. */
function readExtensions(body: DerElement): ReadonlyMap<string, DerElement | undefined> {
  const [list] = elementsIn(elementsIn(body).find(({ tag }) => tag === EXTENSIONS_TAG));
  const values = new Map<string, DerElement | undefined>();
  for (const extension of elementsIn(list)) {
    const [name, ...rest] = elementsIn(extension);
    if (name?.tag !== TAG.oid || rest.length === 0) throw new DerError("malformed extension");
    const id = objectIdText(name.content);
    if (values.has(id)) throw new DerError("duplicate extension");
    values.set(id, elementsIn(rest.at(-1))[0]);
  }
  return values;
}

const TIME = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(Z|[+-]\d{4})$/;
function readTimeMs({ tag, content }: DerElement): number {
  const text = latin1(content);
  // RFC 5280 4.1.2.5.1 puts the two-digit years from 50 on into the 20th century.
  const fullText = tag === UTC_TIME_TAG ? (text >= "50" ? "19" : "20") + text : text;
  const isTime = (tag === UTC_TIME_TAG || tag === GENERALIZED_TIME_TAG) && TIME.test(fullText);
  const ms = isTime ? Date.parse(fullText.replace(TIME, "$1-$2-$3T$4:$5:$6$7")) : Number.NaN;
  if (Number.isNaN(ms)) throw new DerError("malformed time");
  return ms;
}
