export { resizeCluster } from "./resize.ts";
export type { ResizeEvent } from "./steps.ts";
