export { addContext, type Context, removeContext } from "./context.js";
