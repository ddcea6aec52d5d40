export { SESSION_MS } from "./limits.js";
export { type Holder, type OpenSession, Seal } from "./seal.js";
