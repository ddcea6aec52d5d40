import { bigintIfAltered, parseJson } from "../../lib/base/json/index.ts";
import { checkSession, headers } from "./session.ts";

/** A field that the API does not accept, and why. */
export interface Cause {
  readonly field: string;
  readonly message: string;
}
/** The API refused, in its own words. */
export class Refused extends Error {
  override readonly name = "Refused";
  readonly code: number;
  readonly causes: readonly Cause[];
  readonly reason: string;
  constructor(code: number, message: string, causes: readonly Cause[] = [], reason = "") {
    super(message);
    this.code = code;
    this.causes = causes;
    this.reason = reason;
  }
}

export interface Asked {
  readonly method?: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly body?: string;
  readonly type?: string;
  readonly accept?: string;
  readonly signal?: AbortSignal;
  readonly keepalive?: boolean;
}

export const NO_MASTER = "No master answers.";
/** Without a quorum, the API holds a read for much longer than a person waits. */
const READ_MS_MAX = { withLeader: 20_000, withoutLeader: 3_000 } as const;
let hasLeader = true;

export function noteLeader(isThere: boolean): void {
  hasLeader = isThere;
}

/** Sends a request to the API as this session's user. Rejects with Refused, or with an Error that says that there was no response. */
export async function fetchApi(
  path: string,
  { method = "GET", body, type = "application/json", accept, signal, keepalive = false }: Asked = {},
): Promise<Response> {
  const sent = { ...(body === undefined ? {} : { "content-type": type }), ...(accept === undefined ? {} : { accept }) };
  const signals = [
    signal ?? [],
    method === "GET" ? AbortSignal.timeout(hasLeader ? READ_MS_MAX.withLeader : READ_MS_MAX.withoutLeader) : [],
  ].flat();
  const options = { method, keepalive, headers: headers(sent), ...(body === undefined ? {} : { body }), signal: AbortSignal.any(signals) };
  const response = await fetch(path, options).catch((cause: Error) => {
    const silence =
      cause.name === "TimeoutError" ? `The API did not answer in time${hasLeader ? "" : ", and the cluster has no leader"}.` : NO_MASTER;
    throw new Error(method === "GET" ? silence : `${silence} The request may still have been carried out.`, { cause });
  });
  if (response.status === 401) void checkSession();
  if (response.ok) return response;
  const text = await response.text();
  const { message = `${response.status} ${response.statusText}`, details, reason } = statusIn(text);
  const causes = (details?.causes ?? []).flatMap(({ field, message: why = "" }) => (field === undefined ? [] : [{ field, message: why }]));
  throw new Refused(response.status, message, causes, reason);
}
export const fetchJson = async <T>(path: string, asked?: Asked): Promise<T> =>
  parseJson(await (await fetchApi(path, asked)).text(), bigintIfAltered) as T;

interface Status {
  readonly reason?: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly Partial<Cause>[] };
}
function statusIn(text: string): Status {
  try {
    return parseJson(text) as Status;
  } catch {
    return text === "" ? {} : { message: text };
  }
}
