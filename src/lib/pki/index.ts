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
} from "./authority.js";
export { findIssuer, privateKeyPems, publicKeyHash, readBundle, writeBundle } from "./bundle.js";
export type { Subject } from "./certificate.js";
export { authorityId, authorityIds, type Chain, verifyChain } from "./chain.js";
export { detachedSignature } from "./detached.js";
export { createJwtSigner, JwtKeyError, type JwtKeyFault, type JwtKeys, type JwtSigner, jwtSignerOf } from "./jwt-signer.js";
export { PeerChains, presentedChain } from "./peer-chains.js";
export { type SignatureFault, signatureFault } from "./request-signature.js";
export { type MadeRequest, makeRequest, type ReadRequest, readRequest, signRequest, type Terms } from "./signing.js";
