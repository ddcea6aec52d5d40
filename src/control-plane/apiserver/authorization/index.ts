export { WebhookAuthorizer } from "./access.ts";
export { type AuthorizerConfig, parseAuthorization } from "./config.ts";
export { WebhookMeasures } from "./measures.ts";
export { Reviewer } from "./reviewer.ts";
export { type TokenReviewer, WebhookTokens } from "./tokens.ts";
