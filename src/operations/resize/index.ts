export { resizeCluster } from "./resize.js";
export type { ResizeEvent } from "./steps.js";
