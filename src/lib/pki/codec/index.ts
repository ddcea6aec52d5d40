export { type DerElement, DerError, elementsIn, objectIdText, readDer, readElements, readFields, SEQUENCE } from "./der-read.js";
export { bits, boolean, explicit, implicit, integer, octets, oid, sequence, set, TAG, time, utf8Text } from "./der-write.js";
export { type JwtPart, jwtText, type ReadJwt, readJwt, signedJwt } from "./jwt.js";
export { OBJECT_IDS } from "./object-ids.js";
export { certificatePems, type PemBlock, pemBlocks, writePem } from "./pem.js";
export { type CertificateRequest, type ParsedRequest, parseRequest } from "./request.js";
export { alternativeNamesOf, hasPlainAlternativeNames, hasPlainSubject, type RequestedNames, requestedNames } from "./request-names.js";
export { revokedSerials } from "./revocation.js";
export { extendedUsageOf, keyUsageOf } from "./usages.js";
