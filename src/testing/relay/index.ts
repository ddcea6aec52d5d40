export { RelayProcess } from "./handle.ts";
export type { Address, Route, StoreTls } from "./messages.ts";
