export type { Env } from "./files.js";
export { addContext, type Context, removeContext } from "./context.js";
