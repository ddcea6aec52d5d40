export {
  accountUser,
  bearerToken,
  ISSUER,
  ServiceAccountTokens,
  type TokenAnswer,
  type TokenSettings,
  USUAL_TERMS,
} from "./authenticator.ts";
export { bootstrapTokens } from "./bootstrap-tokens.ts";
export { type TokenClaims, TokenKey, tokenAlgorithmOf } from "./jwt.ts";
export { forApiServerAudience, type Identified, type TokenSource, TokenSources } from "./sources.ts";
export { type StaticToken, staticTokens } from "./static-tokens.ts";
export { TokenTracking, usesMarker } from "./tracking.ts";
