export type { Access, EndedSessions } from "./door/index.ts";
export type { Source, Sources } from "./feeds/index.ts";
export { Dashboard, type DashboardParts } from "./server.ts";
