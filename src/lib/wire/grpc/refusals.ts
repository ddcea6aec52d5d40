import type { HttpHead } from "../http/index.ts";
import { timeoutMs } from "./messages.ts";

/** The response to a call that is refused because of its headers. */
export interface Refusal {
  readonly httpStatus: number;
  readonly code: number;
  readonly message: string;
}

/** Holds the request headers that the rules check, which are collected in one pass. */
interface Facts {
  readonly method: string;
  authorities: number;
  hosts: number;
  contentType: string;
  encoding: string;
  isExpired: boolean;
  /** The error of the last header whose value cannot be decoded. */
  valueError: string | undefined;
}

interface Rule {
  readonly httpStatus: number;
  readonly code: number;
  /** Returns the status message if the request breaks the rule. */
  readonly check: (facts: Facts) => string | undefined;
}

const CODE = { invalidArgument: 3, deadlineExceeded: 4, unimplemented: 12, internal: 13 } as const;
const CONTENT_TYPE = /^application\/grpc(?:$|[+;])/;
const BASE64 = /^[A-Za-z0-9+/]*$/;
const TIMEOUT_LENGTH_MAX = 9;
const ENCODINGS: ReadonlySet<string> = new Set(["", "identity", "gzip"]);
const quote = (text: string): string => JSON.stringify(text);

/** These are the decisions of grpc-go's server, in its order and with its messages. */
const RULES: readonly Rule[] = [
  {
    httpStatus: 400,
    code: CODE.internal,
    check: ({ authorities, hosts }) =>
      hosts > 1
        ? `num values of :authority: ${authorities}, num values of host: ${hosts}, both must only have 1 value as per HTTP/2 spec`
        : undefined,
  },
  {
    httpStatus: 415,
    code: CODE.invalidArgument,
    check: ({ contentType }) => (CONTENT_TYPE.test(contentType) ? undefined : `invalid gRPC request content-type ${quote(contentType)}`),
  },
  { httpStatus: 400, code: CODE.internal, check: ({ valueError }) => valueError },
  {
    httpStatus: 405,
    code: CODE.internal,
    check: ({ method }) => (method === "POST" ? undefined : `Received a HEADERS frame with :method ${quote(method)} which should be POST`),
  },
  { httpStatus: 200, code: CODE.deadlineExceeded, check: ({ isExpired }) => (isExpired ? "context deadline exceeded" : undefined) },
  {
    httpStatus: 200,
    code: CODE.unimplemented,
    check: ({ encoding }) =>
      ENCODINGS.has(encoding) ? undefined : `grpc: Decompressor is not installed for grpc-encoding ${quote(encoding)}`,
  },
];

/** Returns undefined if a gRPC call with these headers may begin. */
export function findRefusal(head: HttpHead): Refusal | undefined {
  const facts = collectFacts(head);
  for (const { httpStatus, code, check } of RULES) {
    const message = check(facts);
    if (message !== undefined) return { httpStatus, code, message };
  }
  return undefined;
}

function collectFacts({ method, headers }: HttpHead): Facts {
  const facts: Facts = { method, authorities: 0, hosts: 0, contentType: "", encoding: "", isExpired: false, valueError: undefined };
  for (const [name, value] of headers) {
    if (name === ":authority") facts.authorities++;
    else if (name === "host") facts.hosts++;
    else if (name === "content-type") facts.contentType = value;
    else if (name === "grpc-encoding") facts.encoding = value;
    else if (name === "grpc-timeout") {
      const ms = timeoutMs(value);
      facts.isExpired = ms === 0;
      if (ms === undefined) facts.valueError = `malformed grpc-timeout: ${describeBadTimeout(value)}`;
    } else if (name.endsWith("-bin") && !isBase64(value))
      facts.valueError = `malformed binary metadata ${quote(value)} in header ${quote(name)}: illegal base64 data`;
  }
  return facts;
}

function describeBadTimeout(text: string): string {
  if (text.length < 2) return `transport: timeout string is too short: ${quote(text)}`;
  if (text.length > TIMEOUT_LENGTH_MAX) return `transport: timeout string is too long: ${quote(text)}`;
  if (timeoutMs(`1${text.slice(-1)}`) === undefined) return `transport: timeout unit is not recognized: ${quote(text)}`;
  return `strconv.ParseUint: parsing ${quote(text.slice(0, -1))}: invalid syntax`;
}

/** Padding is optional, but it must be complete if there is any. */
function isBase64(text: string): boolean {
  const padding = text.length % 4 !== 0 ? 0 : text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0;
  return text.length % 4 !== 1 && BASE64.test(text.slice(0, text.length - padding));
}
