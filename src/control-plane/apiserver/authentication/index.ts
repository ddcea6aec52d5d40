export { type AuthenticationConfig, parseAuthentication } from "./config.ts";
export { AuthenticationConfigError } from "./errors.ts";
export { type FrontProxyTrust, frontProxyHeaders, issuedBy } from "./front-proxy.ts";
export { OidcTokens } from "./oidc.ts";
export { type Rule, ruleOf } from "./rules.ts";
export { readConfiguration, Section } from "./section.ts";
