export { checkFront, type FrontAddress } from "./check.js";
export { FrontHolder, type HolderOptions } from "./holder.js";
