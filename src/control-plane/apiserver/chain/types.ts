import type { Json, KubeObject, StatusError } from "../../../kube/meta/index.ts";
import type { BytesResponse, ByteSink as HttpSink, IncomingRequest, StreamResponse } from "../../../lib/http/types.ts";
import type { User } from "../resources/index.ts";

export type { ClientCertificateInfo as ClientCertificate, Headers, RawRequest, StreamHandlers, Upgrade } from "../../../lib/http/types.ts";

/** A request in the form that all transports provide: HTTPS, and the loopback of in-process clients. */
export interface ApiRequest extends IncomingRequest {
  /** The user of a loopback client, which the transport sets; a request from a socket never has one. */
  readonly identity: User | undefined;
  /** A client in this process passes the parsed body. It owns the value, and it is never changed afterwards. `body` has the text. */
  readonly value?: Json | undefined;
  /** The client also accepts the body of a successful response as a value. */
  readonly wantsValue?: boolean;
  /** The client ignores the body of a successful response. */
  readonly unread?: boolean;
  /** Called with the object in the body as soon as it is decoded, whatever format it came in. It may change afterwards. */
  readonly noteObject?: (object: KubeObject) => void;
  /** A gate in front of the server sets this, so that it can end the request. Otherwise the server creates its own. */
  work?: RequestWork;
  /** The gate sets this before it ends a watch, because the watch's source could not distinguish that from a client disconnect. */
  isEndedByServer?: true;
}

/**
 * Tracks the server's work for one request. It ends at the deadline, when the client disconnects, or when the master steps aside. After
 * that, only cleanup is started for the request.
 */
export interface RequestWork {
  /** The deadline on the monotonic clock. It is infinite for a long-running request. */
  readonly dueMs: number;
  readonly hasEnded: boolean;
  /** Throws a StatusError if the work has ended. This call is cheap. */
  check(): void;
  /** Aborts with the error that `check` throws. Creating the signal is costly, so read it only before waiting. */
  readonly signal: AbortSignal;
  end(why: StatusError): void;
  endAt(dueMs: number, clock: { monotonicMs(): number }): void;
  /** Records that a write was sent to the store or to another server. */
  sent(): void;
  /** Records that a write which was sent is certainly not stored. */
  refused(): void;
  /** If this is false after the work has ended, nothing of the request is stored, now or later. */
  readonly mayHaveStored: boolean;
}

export interface ByteSink extends HttpSink {
  /**
   * For in-process clients that do not change a watch's objects: passes the object itself. Returns the same as `write`; the object is
   * frozen and shared.
   */
  readonly share?: (event: EventToShare) => boolean;
}
export interface EventToShare {
  readonly type: string;
  /** The object's name, behind its namespace and a slash where it has one. */
  readonly key: string;
  readonly length: number;
  /** Builds the object: at once, or when it is first used. */
  object(): KubeObject;
}
export interface ApiStream extends StreamResponse<ByteSink> {
  /** The stream is a watch that begins with all objects, and is worth compressing. */
  readonly isWatchList?: boolean;
}
export type ApiResponse = ApiBytes | ApiStream;
export interface ApiBytes extends BytesResponse {
  /** Replaces the bytes for a client that wants a value, which then owns it. */
  readonly value?: Json | undefined;
}

/** What a URL asks for (reference: RequestInfo). */
export interface RequestInfo {
  readonly isResource: boolean;
  /** Without the query. */
  readonly path: string;
  /** For resources the API verb, else the method in lower case. */
  readonly verb: string;
  readonly prefix: string;
  readonly group: string;
  readonly version: string;
  readonly namespace: string;
  readonly resource: string;
  readonly subresource: string;
  readonly name: string;
  /** Path segments after the resource, name and subresource included. */
  readonly parts: readonly string[];
  /** The path contains the verb, as in /api/v1/watch/pods: a deprecated form that only supports watches. */
  readonly isVerbInPath: boolean;
  /** The resource follows `namespaces/NAME/` in the path. This is false for the path of a Namespace itself. */
  readonly hasNamespacePrefix: boolean;
  readonly query: URLSearchParams;
}

/** What there is to say about a credential, whether it was accepted or not. */
export interface CredentialNotes {
  /** For the client. */
  readonly warnings: readonly string[];
  /** For the audit log: key and value. */
  readonly annotation: readonly [key: string, value: string];
}
/** Calls `end` once, possibly immediately. Returns a function that cancels the callback. */
export type CloseTrigger = (end: () => void) => () => void;
export type Authenticated =
  /** `untilMs` is the credential's expiry in milliseconds since 1970. Its streams end at that time, or when `onRevoked` fires. */
  | {
      readonly kind: "user";
      readonly user: User;
      readonly untilMs?: number;
      readonly onRevoked?: CloseTrigger;
      readonly notes?: CredentialNotes;
    }
  /** The request has no credential for this authenticator: the next one is asked. */
  | { readonly kind: "none" }
  | { readonly kind: "refused"; readonly why: string; readonly notes?: CredentialNotes };
export interface Authenticator {
  authenticate(request: ApiRequest): Authenticated | Promise<Authenticated>;
}

/** One question to the authorizers. */
export interface Attributes {
  readonly user: User;
  readonly verb: string;
  readonly isResource: boolean;
  readonly path: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
  /** The request that is being authorized. No webhook is called after it has ended. */
  readonly work?: Pick<RequestWork, "hasEnded" | "check"> | undefined;
}
export type Decision =
  | { readonly kind: "allow"; readonly reason: string }
  | { readonly kind: "deny"; readonly reason: string }
  /** No opinion: the next authorizer decides. If none has an opinion, the request is refused. */
  | { readonly kind: "none"; readonly reason: string; readonly error?: string };
export interface Authorizer {
  authorize(attributes: Attributes): Decision | Promise<Decision>;
  /** What a user may do in a namespace, for SelfSubjectRulesReview. */
  rulesFor(user: User, namespace: string): Rules | Promise<Rules>;
}
export interface ResourceRule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames: readonly string[];
}
export interface NonResourceRule {
  readonly verbs: readonly string[];
  readonly nonResourceURLs: readonly string[];
}
export interface Rules {
  readonly resourceRules: readonly ResourceRule[];
  readonly nonResourceRules: readonly NonResourceRule[];
  readonly incomplete: boolean;
  readonly evaluationError: string;
}
