export { addContext, type Context, removeContext } from "./context.ts";
