export { type DerElement, DerError, elementsIn, objectIdText, readDer, readElements, readFields, SEQUENCE } from "./der-read.ts";
export { bits, boolean, explicit, implicit, integer, octets, oid, sequence, set, TAG, time, utf8Text } from "./der-write.ts";
export { type JwtPart, jwtText, type ReadJwt, readJwt, signedJwt } from "./jwt.ts";
export { OBJECT_IDS } from "./object-ids.ts";
export { certificatePems, type PemBlock, pemBlocks, writePem } from "./pem.ts";
export { type CertificateRequest, type ParsedRequest, parseRequest } from "./request.ts";
export { alternativeNamesOf, hasPlainAlternativeNames, hasPlainSubject, type RequestedNames, requestedNames } from "./request-names.ts";
export { revokedSerials } from "./revocation.ts";
export { extendedUsageOf, keyUsageOf } from "./usages.ts";
