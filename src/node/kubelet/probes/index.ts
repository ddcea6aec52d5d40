export { type Handler, runHandler, type Target } from "./handlers.ts";
export { Prober } from "./prober.ts";
