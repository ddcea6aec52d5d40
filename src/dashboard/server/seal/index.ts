export { SESSION_MS } from "./limits.ts";
export { type Holder, type OpenSession, Seal } from "./seal.ts";
