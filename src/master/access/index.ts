export { CALLERS } from "./callers.ts";
export { LISTENERS } from "./listeners.ts";
export { findRoute, ROUTES, type Route } from "./routes.ts";
