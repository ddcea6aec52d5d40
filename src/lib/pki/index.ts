export {
  type Issued,
  isRenewedCa,
  issue,
  keyPemOf,
  type LeafRequest,
  type Lifetime,
  lastingLifetime,
  makeCa,
  newKeyPair,
  renewCa,
  selfSigned,
} from "./authority.ts";
export { bundleHash, findIssuer, privateKeyPems, publicKeyHash, readBundle, writeBundle } from "./bundle.ts";
export type { Subject } from "./certificate.ts";
export { authorityId, authorityIds, type Chain, verifyChain } from "./chain.ts";
export { detachedSignature } from "./detached.ts";
export { createJwtSigner, JwtKeyError, type JwtKeyFault, type JwtKeys, type JwtSigner, jwtSignerOf } from "./jwt-signer.ts";
export { PeerChains, presentedChain } from "./peer-chains.ts";
export { type SignatureFault, signatureFault } from "./request-signature.ts";
export { type MadeRequest, makeRequest, type ReadRequest, readRequest, signRequest, type Terms } from "./signing.ts";
export { makeStubRequest } from "./stub-request.ts";
