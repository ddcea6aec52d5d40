import { bigintIfAltered, parseJson } from "../../lib/base/json/index.js";
import { headers, leave } from "./session.js";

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
  constructor(code: number, message: string, causes: readonly Cause[] = []) {
    super(message);
    this.code = code;
    this.causes = causes;
  }
}

export interface Asked {
  readonly method?: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly body?: string;
  readonly type?: string;
  readonly accept?: string;
  readonly signal?: AbortSignal;
}

/** A request to the API as this session's user. Rejects with Refused, or a TypeError where no master answers. */
export async function fetchApi(
  path: string,
  { method = "GET", body, type = "application/json", accept, signal }: Asked = {},
): Promise<Response> {
  const sent = { ...(body === undefined ? {} : { "content-type": type }), ...(accept === undefined ? {} : { accept }) };
  const response = await fetch(path, {
    method,
    headers: headers(sent),
    ...(body === undefined ? {} : { body }),
    ...(signal && { signal }),
  });
  if (response.status === 401) leave("This session is over. A new link: trimast dashboard");
  if (response.ok) return response;
  const text = await response.text();
  const { message = `${response.status} ${response.statusText}`, details } = statusIn(text);
  const causes = (details?.causes ?? []).flatMap(({ field, message: why = "" }) => (field === undefined ? [] : [{ field, message: why }]));
  throw new Refused(response.status, message, causes);
}
export const fetchJson = async <T>(path: string, asked?: Asked): Promise<T> =>
  parseJson(await (await fetchApi(path, asked)).text(), bigintIfAltered) as T;

interface Status {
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
