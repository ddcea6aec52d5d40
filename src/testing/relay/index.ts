export { RelayProcess } from "./handle.js";
export type { Address, Route, StoreTls } from "./messages.js";
