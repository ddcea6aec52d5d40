import type { ApiResponse, Authorizer } from "../chain/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import type { Exchange } from "../verbs/index.ts";
import { bindAction } from "./binding.ts";
import { componentStatuses } from "./component-statuses.ts";
import { evictAction } from "./eviction.ts";
import { reviewAction, type TokenCheck } from "./reviews.ts";
import { scaleAction } from "./scale.ts";
import { type Issuer, tokenRequest } from "./token-request.ts";

interface ActionParts {
  readonly reader: ObjectReader;
  readonly authorizers: readonly Authorizer[];
  readonly tokens: TokenCheck;
  readonly issuer: Issuer;
}

/** Handles requests that are more than reads and writes of stored objects; returns undefined for all others. */
export function actionFor(x: Exchange, parts: ActionParts): Promise<ApiResponse> | undefined {
  const sub = x.found.row.subresources.find((s) => s.name === x.info.subresource);
  if (sub && !(sub.verbs as readonly string[]).includes(x.info.verb)) return undefined;
  if (sub?.kind === "scale") return scaleAction(x);
  if (sub?.kind === "action" && sub.name === "binding") return bindAction(x);
  if (sub?.kind === "action" && sub.name === "eviction") return evictAction(x, parts.reader);
  if (sub?.kind === "action" && sub.name === "token") return tokenRequest(x, parts.reader, parts.issuer);
  if (x.found.row.group === "" && x.found.row.resource === "bindings" && x.info.verb === "create") return bindAction(x);
  const isRead = x.info.verb === "get" || x.info.verb === "list";
  if (x.found.row.group === "" && x.found.row.resource === "componentstatuses" && isRead) return componentStatuses(x, parts.reader);
  return reviewAction(x, parts);
}
