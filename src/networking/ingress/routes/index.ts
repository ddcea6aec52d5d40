export { changeHeaders, type Decision, decide, type Request } from "./decide.ts";
export { ageOf, type Source, sourceOf } from "./ingresses.ts";
export { type Port, type PortSource, type Ports, portsOf, secretFor } from "./ports.ts";
export {
  type Changes,
  type Field,
  findRoute,
  type HeaderChanges,
  type Mirror,
  patternsOf,
  type Redirect,
  type Rewrite,
  type Route,
  type RouteBackend,
  type RouteTable,
  routeTable,
  type Share,
} from "./table.ts";
export { type ReadTarget, readTarget, type Target } from "./target.ts";
