export { parseServer } from "./inviter.js";
export { type JoinEvent, type JoinOptions, joinMachine } from "./join.js";
export { type ReconnectResult, reconnectMachine } from "./reconnect.js";
