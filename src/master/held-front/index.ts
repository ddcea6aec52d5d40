export { checkFront, type FrontPlace } from "./check.js";
export { FrontHolder, type HolderOptions } from "./holder.js";
