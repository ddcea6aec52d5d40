import { randomBytes } from "node:crypto";
import { withoutSecretQuery } from "../../../kube/secrets/index.ts";
import type { KeyValueInit, SpanInit } from "../../../lib/wire/gen/otlp-trace.ts";
import type { Answered } from "../metrics/index.ts";
import { TEXT_LENGTH_MAX } from "./limits.ts";

interface Parent {
  readonly traceId: Buffer;
  readonly spanId: Buffer;
  readonly isSampled: boolean;
}
/** A client's place in its own trace (W3C Trace Context). */
const TRACEPARENT = /^[\da-f]{2}-([\da-f]{32})-([\da-f]{16})-([\da-f]{2})(?:-|$)/;
const NOTHING = /^0+$/;
/** Groups whose sampling decision is accepted: other clients could make a master send any number of spans. */
const TRUSTED: ReadonlySet<string> = new Set(["system:masters", "system:monitoring"]);

function parentOf(header: string | undefined): Parent | undefined {
  const [, trace = "", span = "", flags = ""] = TRACEPARENT.exec(header ?? "") ?? [];
  if (trace === "" || NOTHING.test(trace) || NOTHING.test(span)) return undefined;
  return { traceId: Buffer.from(trace, "hex"), spanId: Buffer.from(span, "hex"), isSampled: (Number.parseInt(flags, 16) & 1) === 1 };
}

const SERVER = 2;
const ERROR = 2;
const SERVER_FAULT_MIN = 500;
const NANOSECONDS_IN_MICROSECOND = 1_000n;
const nanoseconds = (ms: number): bigint => BigInt(Math.round(ms * 1_000)) * NANOSECONDS_IN_MICROSECOND;
const text = (key: string, value: string): KeyValueInit => ({ key, value: { stringValue: value.slice(0, TEXT_LENGTH_MAX) } });

/** The span of an answered request, as kube-apiserver names it; undefined if it is not sampled. */
export function spanOf(
  answered: Answered,
  { nowMs, isChosen }: { readonly nowMs: number; readonly isChosen: () => boolean },
): SpanInit | undefined {
  const { request, user, code, tookMs, auditId } = answered;
  const parent = parentOf(request.header("traceparent"));
  const trusted = user.groups.some((group) => TRUSTED.has(group)) ? parent : undefined;
  if (trusted === undefined ? !isChosen() : !trusted.isSampled) return undefined;
  return {
    traceId: trusted?.traceId ?? randomBytes(16),
    spanId: randomBytes(8),
    ...(trusted && { parentSpanId: trusted.spanId }),
    ...(trusted === undefined && parent !== undefined && { links: [{ traceId: parent.traceId, spanId: parent.spanId }] }),
    name: nameOf(answered),
    kind: SERVER,
    startTimeUnixNano: nanoseconds(nowMs - tookMs),
    endTimeUnixNano: nanoseconds(nowMs),
    attributes: [
      text("http.method", request.method),
      text("http.target", withoutSecretQuery(request.url, answered.info)),
      text("user_agent.original", request.header("user-agent") ?? ""),
      text("audit-id", auditId),
      { key: "http.status_code", value: { intValue: code } },
    ],
    ...(code >= SERVER_FAULT_MIN && { status: { code: ERROR } }),
  };
}

/** Names of objects and namespaces are left out: spans with the same name belong together. */
function nameOf({ request: { method }, info }: Answered): string {
  if (!info.isResource) return method;
  const parts = [
    info.group === "" ? "/api" : `/apis/${info.group}`,
    info.version,
    ...(info.namespace === "" ? [] : ["namespaces/{:namespace}"]),
    info.resource,
    ...(info.name === "" ? [] : ["{:name}"]),
    ...(info.subresource === "" ? [] : [info.subresource]),
  ];
  return `${method} ${parts.join("/")}`;
}
