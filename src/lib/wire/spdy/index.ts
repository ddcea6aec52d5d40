export type { StreamHeaders } from "./headers.ts";
export { type SpdyEvent, SpdySession } from "./session.ts";
