export {
  accountUser,
  bearerToken,
  ISSUER,
  ServiceAccountTokens,
  type TokenAnswer,
  type TokenSettings,
  USUAL_TERMS,
} from "./authenticator.js";
export { bootstrapTokens } from "./bootstrap-tokens.js";
export { type TokenClaims, TokenKey, tokenAlgorithmOf } from "./jwt.js";
export { forApiServerAudience, type Identified, type TokenSource, TokenSources } from "./sources.js";
export { type StaticToken, staticTokens } from "./static-tokens.js";
export { TokenTracking, usesMarker } from "./tracking.js";
