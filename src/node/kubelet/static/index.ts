export { StaticPods } from "./static-pods.ts";
export { isMirror, StaticWorkers } from "./static-workers.ts";
