import { type Bytes, latin1 } from "../../base/index.ts";
import { elementsIn, readElements } from "./der-read.ts";
import { TAG } from "./der-write.ts";
import { readPem } from "./pem.ts";

/**
 * The serial numbers in a revocation list (DER or PEM), in upper-case hexadecimal without leading zeros; undefined if the file is no such
 * list. Like etcd, checks neither its signature nor its dates: the file belongs to the operator.
 */
export function revokedSerials(file: Bytes): ReadonlySet<string> | undefined {
  const list = readElements(readPem(latin1(file), "X509 CRL") ?? file)?.[0];
  const body = list?.tag === TAG.sequence ? elementsIn(list)[0] : undefined;
  const fields = body?.tag === TAG.sequence ? elementsIn(body) : [];
  if (fields.length < 3) return undefined;
  // version?, signature, issuer, thisUpdate, nextUpdate?, revokedCertificates?, [0] extensions?
  const lastDate = fields.findLastIndex(({ tag }) => tag === TAG.utcTime || tag === TAG.time);
  if (lastDate < 0) return undefined;
  const revoked = fields[lastDate + 1];
  if (revoked?.tag !== TAG.sequence) return new Set();
  return new Set(
    elementsIn(revoked).flatMap((entry) =>
      elementsIn(entry)
        .slice(0, 1)
        .map(({ content }) => serialText(content)),
    ),
  );
}

const serialText = (serial: Bytes): string =>
  Buffer.from(serial)
    .toString("hex")
    .toUpperCase()
    .replace(/^0+(?=.)/, "");
