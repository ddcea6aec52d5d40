export { ThreadCalls } from "./caller.ts";
export type { Port } from "./outbox.ts";
export { serveThread } from "./server.ts";
