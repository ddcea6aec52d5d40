export type { Access, EndedSessions } from "./door/index.js";
export type { Source, Sources } from "./feeds/index.js";
export { Dashboard, type DashboardParts } from "./server.js";
