export {
  type Call,
  CONNECTING,
  type ConnectionEvent,
  type Outcome,
  type Party,
  type RelayBatch,
  toCallerKey,
  toPartyKey,
  waitOf,
} from "./call.js";
export { type Attempt, ConnectionWaits } from "./connecting.js";
export { ConnectionFollower } from "./connection.js";
