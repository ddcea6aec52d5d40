import { StatusError, unauthorized } from "../../kube/meta/index.ts";
import { type Clock, type Soon, whenAvailable } from "../../lib/host/index.ts";
import { type AuditParts, Trail } from "./audit/index.ts";
import {
  ANONYMOUS,
  type ApiRequest,
  type ApiResponse,
  type Authenticator,
  type Authorizer,
  attributesOf,
  authenticate,
  type CloseTrigger,
  type CredentialNotes,
  decide,
  impersonate,
  isImpersonating,
  NO_PAGE,
  RequestContext,
  type RequestInfo,
  type RequestWork,
  refusal,
} from "./chain/index.ts";
import type { Fairness, SchemaFlows } from "./flowcontrol/index.ts";
import { buildErrorResponse } from "./refused.ts";
import type { User } from "./resources/index.ts";
import { methodNotAllowed, type RouteParts, toResource } from "./route.ts";

/** Serves paths that are not resources: discovery, OpenAPI, health, version. Returns undefined for other paths. */
export type PathHandler = (
  request: ApiRequest,
  info: RequestInfo,
  user: User,
) => ApiResponse | undefined | Promise<ApiResponse | undefined>;

export interface StageParts extends RouteParts {
  readonly clock: Clock;
  readonly fairness: Fairness;
  readonly authenticators: readonly Authenticator[];
  /** Paths for requests without credentials; undefined: all. */
  readonly anonymous?: readonly string[] | undefined;
  readonly authorizers: readonly Authorizer[];
  readonly paths: readonly PathHandler[];
  /** What other rooms serve here. */
  readonly morePaths: readonly PathHandler[];
  /** If this is undefined, no request is audited. */
  readonly audit?: AuditParts | undefined;
  /** The response of another server; undefined: not its group. */
  readonly elsewhere?: (request: ApiRequest, info: RequestInfo, user: User, work: RequestWork) => Soon<ApiResponse | undefined>;
}

/** A request on its way through the stages, with what they learned of it. */
export class Passage {
  request: ApiRequest;
  readonly info: RequestInfo;
  readonly auditId: string;
  readonly work: RequestWork;
  /** This is undefined if the request is not audited. */
  trail: Trail | undefined;
  user: User = ANONYMOUS;
  /** About its credential. */
  notes: CredentialNotes | undefined;
  /** When its credential expires, which ends its streams. */
  untilMs: number | undefined;
  /** Fires when the request's credential is revoked, which also ends its streams. */
  onRevoked: CloseTrigger | undefined;
  /** Its flow schema, whether it was let in or not. */
  flows: SchemaFlows | undefined;
  /** Gives back its seats among the requests that are answered at the same time. */
  leave: (() => void) | undefined;
  /** Message of its refusal. */
  why = "";
  /** True if `why` is a substitute, because the response's message can quote secrets. */
  isWhyWithheld = false;

  constructor(request: ApiRequest, info: RequestInfo, auditId: string) {
    this.request = request;
    this.info = info;
    this.auditId = auditId;
    this.work = request.work ?? new RequestContext(request);
  }
}

/** Answers, or returns undefined for the next stage. Throws a StatusError to refuse. */
type Stage = (passage: Passage, parts: StageParts) => Soon<ApiResponse | undefined>;

const authenticateCaller: Stage = (passage, { authenticators, anonymous, audit }) => {
  const settle = (found: Awaited<ReturnType<typeof authenticate>>): Soon<undefined> => {
    if (found.kind !== "none") passage.notes = found.notes;
    const isClosed = found.kind === "user" && found.user === ANONYMOUS && anonymous?.includes(passage.info.path) === false;
    if (found.kind !== "user" || isClosed) {
      const refuse = (): undefined => {
        throw unauthorized();
      };
      return whenAvailable(audit && Trail.unauthenticated(audit, passage), refuse);
    }
    passage.user = found.user;
    passage.untilMs = found.untilMs;
    passage.onRevoked = found.onRevoked;
    return undefined;
  };
  const found = authenticate(authenticators, passage.request);
  return found instanceof Promise ? found.then(settle) : settle(found as Awaited<ReturnType<typeof authenticate>>);
};

const beginAudit: Stage = (passage, { audit }) => {
  if (audit === undefined) return undefined;
  return whenAvailable(Trail.begin(audit, passage), (trail) => {
    passage.trail = trail;
    if (trail !== undefined) passage.request = trail.watched(passage.request);
    return undefined;
  });
};

const impersonateUser: Stage = async (passage, { authorizers }) => {
  const { request, info, user, work } = passage;
  try {
    let constraint = "";
    passage.user = await impersonate({ request, info, user, work }, authorizers, (verb) => {
      constraint = verb;
    });
    if (passage.user !== user) passage.trail?.impersonates(passage.user, constraint);
    return undefined;
  } catch (error) {
    if (error instanceof StatusError) return refused(passage, error);
    throw error;
  }
};

const queueRequest: Stage = (passage, { fairness }) => {
  const { work, info, user } = passage;
  passage.flows = fairness.flowsOf(user, info);
  if (passage.flows === undefined) return undefined;
  const settle = (leave: () => void): undefined => {
    passage.leave = leave;
  };
  const place = fairness.enter(passage.flows, user, info, work);
  return place instanceof Promise ? place.then(settle) : settle(place);
};

const authorizeRequest: Stage = (passage, { authorizers, api }) => {
  const attributes = attributesOf(passage.info, passage.user, passage.work);
  const settle = ({ kind, reason }: { readonly kind: string; readonly reason: string }): ApiResponse | undefined => {
    passage.trail?.decided(kind === "allow" ? "allow" : "forbid", reason);
    if (kind === "allow") return undefined;
    api.interceptor?.onDenied(passage.user, passage.info);
    return refused(passage, refusal(attributes, reason));
  };
  const decision = decide(authorizers, attributes);
  return decision instanceof Promise ? decision.then(settle) : settle(decision as Awaited<typeof decision>);
};

/** No path begins with two slashes. Rights were judged without them. */
const aggregateRequest: Stage = ({ request, info, user, work }, { elsewhere }) =>
  info.path.startsWith("//") ? NO_PAGE : elsewhere?.(request, info, user, work);

const routeRequest: Stage = (passage, parts) => {
  const { request, info, user } = passage;
  if (!info.isResource && parts.api.interceptor?.isActive) parts.api.interceptor.interceptNonResourceRequest(info.path, user, request);
  return info.isResource ? toResource(passage, parts) : toPath(request, info, user, [...parts.paths, ...parts.morePaths]);
};
/** Documents that can only be read. */
const READ_ONLY = /^\/(?:version|api|api\/v1|apis(?:\/[^/]+){0,2})\/?$/;
async function toPath(request: ApiRequest, info: RequestInfo, user: User, paths: readonly PathHandler[]): Promise<ApiResponse> {
  if (request.method !== "GET" && request.method !== "HEAD" && READ_ONLY.test(info.path)) throw methodNotAllowed();
  for (const path of paths) {
    const answer = await path(request, info, user);
    if (answer) return answer;
  }
  return NO_PAGE;
}

/** The way of a request, from its credentials to its answer. Metrics and the deadline enclose all of it: `ApiServer.handle`. */
export const STAGES: readonly { readonly name: string; readonly run: Stage; readonly isNeeded?: (request: ApiRequest) => boolean }[] = [
  { name: "authenticate", run: authenticateCaller },
  { name: "audit", run: beginAudit },
  { name: "impersonate", run: impersonateUser, isNeeded: isImpersonating },
  { name: "priority and fairness", run: queueRequest },
  { name: "authorize", run: authorizeRequest },
  { name: "aggregate", run: aggregateRequest },
  { name: "route", run: routeRequest },
];

/** Prevents browsers from interpreting an authorization error as another content type. */
function refused(passage: Passage, why: StatusError): ApiResponse {
  passage.why = why.message;
  return buildErrorResponse(passage.request, passage.info, why, new Map([["x-content-type-options", "nosniff"]]));
}
