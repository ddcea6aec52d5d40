import type { PathHandler, RunningApiServer } from "../../control-plane/apiserver/index.ts";
import { failure } from "../../kube/meta/index.ts";
import { findRoute, type Route } from "../access/index.ts";

type User = Parameters<PathHandler>[2];
export interface RoutedApi extends Pick<RunningApiServer, "serve"> {
  readonly server: Pick<RunningApiServer["server"], "mayRequest" | "mayEverywhere" | "urlsAllowing">;
}
interface Request {
  readonly user: User;
  readonly method: string;
  readonly path: string;
}

/** Passes requests below `prefix` to `handle` if they match a route and their user has its permissions. */
export function serveRoutes(api: RoutedApi, prefix: string, handle: PathHandler): void {
  api.serve(async (request, info, user) => {
    const [{ method }, { path }] = [request, info];
    const route = path.startsWith(prefix) ? findRoute(method, path) : undefined;
    if (route === undefined) return undefined;
    if (await hasRights(api, route, { user, method, path })) return handle(request, info, user);
    const rights = route.requiredPermissions
      .map(({ verb, group, resource }) => `the verb "${verb}" on "${resource}" in API group "${group}"`)
      .join(" and ");
    const named = route.exemptUrlRulePrefix === undefined ? "" : `, or a rule for it that begins with "${route.exemptUrlRulePrefix}"`;
    const refused = `User ${JSON.stringify(user.name)} cannot ${info.verb} path ${JSON.stringify(path)}`;
    throw failure("Forbidden", `forbidden: ${refused}: it also needs ${rights} at the cluster scope${named}`, { details: {} });
  });
}

/** Checks access to a further path that a request implies in addition to its own. */
export async function mayUseRoute(api: RoutedApi, request: Request): Promise<boolean> {
  const { user, method, path } = request;
  const route = findRoute(method, path);
  return route !== undefined && (await api.server.mayRequest(user, method, path)) && hasRights(api, route, request);
}

async function hasRights(
  { server }: RoutedApi,
  { requiredPermissions, exemptUrlRulePrefix, exemptGroup }: Route,
  { user, method, path }: Request,
): Promise<boolean> {
  if (exemptGroup !== undefined && user.groups.includes(exemptGroup)) return true;
  if (
    exemptUrlRulePrefix !== undefined &&
    (await server.urlsAllowing(user, method, path)).some((url) => url.startsWith(exemptUrlRulePrefix))
  )
    return true;
  for (const right of requiredPermissions) if (!(await server.mayEverywhere(user, right))) return false;
  return true;
}
