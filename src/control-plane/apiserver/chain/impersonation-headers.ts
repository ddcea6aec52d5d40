import { badRequest } from "../../../kube/meta/index.ts";
import { headerLines, keyInHeader } from "./header-lines.ts";
import type { ApiRequest } from "./types.ts";

const USER = "impersonate-user";
const GROUP = "impersonate-group";
const UID = "impersonate-uid";
const EXTRA = "impersonate-extra-";

/** The identity that a request names in its headers. */
export interface Wanted {
  readonly name: string;
  readonly groups: readonly string[];
  readonly uid: string;
  readonly extra: ReadonlyMap<string, readonly string[]>;
}

/** True if the request has impersonation headers, which is rare. */
export const isImpersonating = (request: ApiRequest): boolean => request.headerNames().some((header) => header.startsWith("impersonate-"));

/** undefined: none is named. */
export function wantedIdentity(request: ApiRequest): Wanted | undefined {
  const first = (header: string): string => headerLines(request, header)[0] ?? "";
  const names = request.headerNames().filter((header) => header.startsWith(EXTRA));
  const wanted: Wanted = {
    name: first(USER),
    groups: headerLines(request, GROUP),
    uid: first(UID),
    extra: new Map(names.map((header) => [keyInHeader(header, EXTRA), headerLines(request, header)])),
  };
  if (wanted.name !== "") return wanted;
  if (wanted.groups.length > 0 || wanted.uid !== "" || wanted.extra.size > 0)
    throw badRequest(`requested ${printed(wanted)} without impersonating a user name`);
  return undefined;
}

/** The structure as Go prints it. */
function printed({ uid, groups, extra }: Wanted): string {
  const list = (values: readonly string[]): string => `[]string{${values.map((v) => JSON.stringify(v)).join(", ")}}`;
  const named = [...extra].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, values]) => `${JSON.stringify(key)}:${list(values)}`);
  const extras = extra.size === 0 ? "(nil)" : `{${named.join(", ")}}`;
  return `&user.DefaultInfo{Name:"", UID:${JSON.stringify(uid)}, Groups:${groups.length === 0 ? "[]string(nil)" : list(groups)}, Extra:map[string][]string${extras}}`;
}
