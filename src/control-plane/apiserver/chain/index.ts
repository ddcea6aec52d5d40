export { attributesOf, decide, healthPaths, isPublicHealthPath, masters, refusal } from "./authorize.ts";
export { Deadlines, parseRequestTimeoutMs } from "./deadline.ts";
export { forwardedFor, removeTokenProtocol, TOKEN_PROTOCOL } from "./forwarded.ts";
export { headerLines, keyInHeader } from "./header-lines.ts";
export { accountOf, impersonate } from "./impersonation.ts";
export { isImpersonating } from "./impersonation-headers.ts";
export { endAt, endWhen } from "./lifetime.ts";
export { isLongRunning } from "./long-running.ts";
export { RequestContext } from "./request-context.ts";
export { isTrue, pathSegments, requestInfo } from "./request-info.ts";
export { bytesResponse, errorResponse, JSON_TYPE, jsonText, NO_PAGE, statusResponse, textResponse, wantsPretty } from "./responses.ts";
export { systemRequest } from "./system.ts";
export { Terminated } from "./terminated.ts";
export { tunnel } from "./tunnel.ts";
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
} from "./types.ts";
export { ANONYMOUS, AUTHENTICATED, authenticate, certificates, loopback, SYSTEM_MASTERS_GROUP, UNAUTHENTICATED, userOf } from "./users.ts";
export { discardStream, EndingSink, requestWith, whenEnded } from "./wrapped.ts";
