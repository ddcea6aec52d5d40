export { attributesOf, decide, healthPaths, isPublicHealthPath, masters, refusal } from "./authorize.js";
export { Deadlines, parseRequestTimeoutMs } from "./deadline.js";
export { forwardedFor, removeTokenProtocol, TOKEN_PROTOCOL } from "./forwarded.js";
export { headerLines, keyInHeader } from "./header-lines.js";
export { accountOf, impersonate } from "./impersonation.js";
export { isImpersonating } from "./impersonation-headers.js";
export { endAt, endWhen } from "./lifetime.js";
export { isLongRunning } from "./long-running.js";
export { RequestContext } from "./request-context.js";
export { isTrue, pathSegments, requestInfo } from "./request-info.js";
export { bytesResponse, errorResponse, JSON_TYPE, jsonText, NO_PAGE, statusResponse, textResponse, wantsPretty } from "./responses.js";
export { systemRequest } from "./system.js";
export { Terminated } from "./terminated.js";
export { tunnel } from "./tunnel.js";
export type {
  ApiRequest,
  ApiResponse,
  Attributes,
  Authenticated,
  Authenticator,
  Authorizer,
  ByteSink,
  ClientCertificate,
  CloseTrigger,
  CredentialNotes,
  Decision,
  Headers,
  NonResourceRule,
  RawRequest,
  RequestInfo,
  RequestWork,
  ResourceRule,
  Rules,
  StreamHandlers,
  Upgrade,
} from "./types.js";
export { ANONYMOUS, AUTHENTICATED, authenticate, certificates, loopback, SYSTEM_MASTERS_GROUP, UNAUTHENTICATED, userOf } from "./users.js";
export { discardStream, EndingSink, requestWith, whenEnded } from "./wrapped.js";
