export { applySourceMaps } from "./source-maps.js";
