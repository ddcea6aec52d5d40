export { CALLERS } from "./callers.js";
export { LISTENERS } from "./listeners.js";
export { findRoute, ROUTES, type Route } from "./routes.js";
