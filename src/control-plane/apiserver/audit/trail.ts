import { internalError, isObject, type Json, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import { type Soon, whenAvailable } from "../../../lib/host/index.ts";
import {
  type ApiRequest,
  type ApiResponse,
  type CredentialNotes,
  forwardedFor,
  type RequestInfo,
  requestWith,
  whenEnded,
} from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import type { AuditParts } from "./auditor.ts";
import { readAsJson } from "./bodies.ts";
import { type Stage, type Verdict, verdictOn } from "./policy.ts";

const FAILURE_MIN = 400;
const UNAUTHORIZED = 401;
/** Their bodies are no objects of the API: patches, and options of deletions. They are recorded as they were sent. */
const RAW: ReadonlySet<string> = new Set(["PATCH", "DELETE"]);
const USER_AGENT_CHARACTERS_MAX = 1_024;
const shortened = (agent: string): string =>
  agent.length > USER_AGENT_CHARACTERS_MAX ? `${agent.slice(0, USER_AGENT_CHARACTERS_MAX)}...TRUNCATED` : agent;
/** Matches only rules that name neither users nor groups. */
const UNKNOWN: User = { name: "", uid: "", groups: [], extra: new Map() };
const microText = (ms: number): string => new Date(ms).toISOString().replace("Z", "000Z");

interface Asked {
  readonly request: ApiRequest;
  readonly info: RequestInfo;
  readonly user: User;
  readonly auditId: string;
  /** About its credential. */
  readonly notes: CredentialNotes | undefined;
}

/** What is recorded of one request, from its credentials to its end. */
export class Trail {
  readonly #x: AuditParts;
  readonly #verdict: Verdict;
  readonly #event: JsonObject;
  readonly #keepsBodies: boolean;

  private constructor(parts: AuditParts, verdict: Verdict, event: JsonObject) {
    this.#x = parts;
    this.#verdict = verdict;
    this.#event = event;
    // As in Kubernetes, bodies sent to non-resource paths are not recorded. The `join` path receives a secret and returns keys.
    const hasObjects = event["objectRef"] !== undefined || event["verb"] === "get";
    this.#keepsBodies = hasObjects && (verdict.level === "Request" || verdict.level === "RequestResponse");
  }
  /** undefined: nothing is recorded of it. Throws, or rejects, if the request may not go on without its record. */
  static begin(parts: AuditParts, asked: Asked): Soon<Trail | undefined> {
    const trail = Trail.#of(parts, asked);
    if (trail === undefined) return undefined;
    return whenAvailable(trail.#write("RequestReceived"), (isRecorded) => {
      if (isRecorded) return trail;
      parts.rejected?.();
      throw internalError("failed to store audit event");
    });
  }
  /** Records a request with invalid credentials: one event, without a user. */
  static unauthenticated(parts: AuditParts, asked: Asked): Soon<unknown> {
    const trail = Trail.#of(parts, { ...asked, user: UNKNOWN });
    if (trail === undefined) return undefined;
    const message = `Authentication failed, attempted: ${credentialsOf(asked.request).join(", ")}`;
    Object.assign(trail.#event, { user: {}, responseStatus: { metadata: {}, message, code: UNAUTHORIZED } });
    return trail.#write("ResponseStarted");
  }
  static #of(parts: AuditParts, { request, info, user, auditId, notes }: Asked): Trail | undefined {
    const verdict = verdictOn(parts.policy, user, info);
    parts.judged?.(verdict.level);
    if (verdict.level === "None") return undefined;
    return new Trail(parts, verdict, {
      kind: "Event",
      apiVersion: "audit.k8s.io/v1",
      level: verdict.level,
      auditID: auditId,
      stage: "",
      requestURI: request.url,
      verb: info.verb,
      user: userOf(user),
      sourceIPs: forwardedFor(request)
        .split(", ")
        .filter((address) => address !== ""),
      userAgent: shortened(request.header("user-agent") ?? ""),
      ...(info.isResource ? { objectRef: referenceOf(info) } : {}),
      requestReceivedTimestamp: microText(parts.nowMs()),
      ...(notes === undefined ? {} : { annotations: Object.fromEntries([notes.annotation]) }),
    });
  }

  /** `constraint`: the constrained way in which it is allowed; "" for the one that is good for every action. */
  impersonates(user: User, constraint: string): void {
    this.#event["impersonatedUser"] = userOf(user);
    if (constraint !== "") this.#event["authenticationMetadata"] = { impersonationConstraint: constraint };
  }
  decided(decision: "allow" | "forbid", reason: string): void {
    this.annotate("authorization.k8s.io/decision", decision);
    this.annotate("authorization.k8s.io/reason", reason);
  }
  annotate(key: string, value: string): void {
    this.#event["annotations"] = { ...(this.#event["annotations"] as JsonObject | undefined), [key]: value };
  }
  /** The request as the verbs see it: what they find in its body is noted. */
  watched(request: ApiRequest): ApiRequest {
    const noteObject = (object: KubeObject): void => {
      this.#refine(object);
      // Admission may change the object later.
      if (this.#keepsBodies) this.#event["requestObject"] = this.#shown(structuredClone(object) as unknown as Json);
    };
    if (!this.#keepsBodies || !RAW.has(request.method)) return requestWith(request, { noteObject });
    if (request.value !== undefined) this.#event["requestObject"] = request.value;
    const body = async () => {
      const bytes = await request.body();
      const value = readAsJson(request.header("content-type"), [bytes]);
      if (value !== undefined) this.#event["requestObject"] = value;
      return bytes;
    };
    return requestWith(request, { noteObject, body });
  }
  /** The URL of a creation has no name. */
  #refine({ metadata }: KubeObject): void {
    const known = this.#event["objectRef"] as JsonObject | undefined;
    if (known === undefined) return;
    const { namespace, name, uid, resourceVersion } = metadata;
    const told = Object.entries({ namespace, name, uid, resourceVersion }).filter(([, value]) => value);
    this.#event["objectRef"] = { ...Object.fromEntries(told), ...known } as JsonObject;
  }
  /**
   * Records the end of the request, which for a stream is that of the stream. The response may have to wait for that.
   * `safeMessage` replaces the message of a failure that can quote secrets, unless the policy asks for bodies.
   */
  ends(response: ApiResponse, safeMessage?: string): Soon<ApiResponse> {
    this.#event["responseStatus"] = { metadata: {}, ...(response.code >= FAILURE_MIN ? { status: "Failure" } : {}), code: response.code };
    if (response.kind === "stream") {
      const ending = whenEnded(response, () => void this.#write("ResponseComplete"));
      return whenAvailable(this.#write("ResponseStarted"), () => ending);
    }
    this.#addBody(response, this.#keepsBodies ? undefined : safeMessage);
    return whenAvailable(this.#write("ResponseComplete"), () => response);
  }
  #addBody(response: Extract<ApiResponse, { kind: "bytes" }>, safeMessage: string | undefined): void {
    const isKept = this.#keepsBodies && this.#verdict.level === "RequestResponse";
    const isFailure = response.code >= FAILURE_MIN;
    // At level Metadata most bodies, large lists among them, are not needed: they are not parsed.
    if (!isKept && !isFailure) return;
    const body = response.value ?? readAsJson(String(response.headers.get("content-type") ?? ""), [...(response.pieces ?? response.body)]);
    if (isKept && body !== undefined) this.#event["responseObject"] = this.#shown(body);
    if (!isFailure || !isObject(body)) return;
    const { status = "Failure", message = "", reason = "", details } = body;
    this.#event["responseStatus"] = {
      ...{ metadata: {}, status, message: safeMessage ?? message, reason, code: response.code },
      ...(details === undefined || safeMessage !== undefined ? {} : { details }),
    };
  }
  #write(stage: Stage): Soon<boolean> {
    if (this.#verdict.omitStages.includes(stage)) return true;
    return this.#x.write({ ...this.#event, stage, stageTimestamp: microText(this.#x.nowMs()) });
  }
  #shown(value: Json): Json {
    return this.#verdict.omitManagedFields ? withoutManagedFields(value) : value;
  }
}

/** Removes managedFields from an object, from each object of a list, and from those behind the rows of a table. */
function withoutManagedFields(value: Json): Json {
  if (!isObject(value)) return value;
  const { metadata, items, rows } = value;
  const { managedFields: _, ...rest } = isObject(metadata) ? metadata : {};
  return {
    ...value,
    ...(isObject(metadata) ? { metadata: rest } : {}),
    ...(Array.isArray(items) ? { items: items.map(withoutManagedFields) } : {}),
    ...(Array.isArray(rows)
      ? { rows: rows.map((row) => (isObject(row) ? { ...row, object: withoutManagedFields(row["object"] ?? null) } : row)) }
      : {}),
  };
}

/** The kinds of credentials that a request has. */
function credentialsOf(request: ApiRequest): readonly string[] {
  const [scheme = ""] = (request.header("authorization") ?? "").trim().toLowerCase().split(" ");
  return [...(scheme === "basic" || scheme === "bearer" ? [scheme] : []), ...(request.certificate === undefined ? [] : ["x509"])];
}
function userOf({ name, uid, groups, extra }: User): JsonObject {
  return {
    username: name,
    ...(uid === "" ? {} : { uid }),
    groups: [...groups],
    ...(extra.size === 0 ? {} : { extra: Object.fromEntries([...extra].map(([key, values]) => [key, [...values]])) }),
  };
}
function referenceOf({ resource, namespace, name, group, version, subresource }: RequestInfo): JsonObject {
  const all = { resource, namespace, name, apiGroup: group, apiVersion: version, subresource };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== ""));
}
