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
} from "./call.ts";
export { type Attempt, ConnectionWaits } from "./connecting.ts";
export { ConnectionFollower } from "./connection.ts";
