export {
  type Call,
  CONNECTING,
  type ConnectionEvent,
  type Outcome,
  type Party,
  type Period,
  type RelayBatch,
  toPartyKey,
  waitOf,
} from "./call.ts";
export { type Attempt, ConnectionWaits } from "./connecting.ts";
export { ConnectionFollower } from "./connection.ts";
