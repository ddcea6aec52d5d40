export { parseServer } from "./inviter.ts";
export { type JoinEvent, type JoinOptions, joinMachine } from "./join.ts";
export { type ReconnectResult, reconnectMachine } from "./reconnect.ts";
