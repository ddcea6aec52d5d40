export { RelayProcess } from "./handle.js";
export type { Address, Route } from "./messages.js";
