export { quorumFrame } from "./quorum.ts";
export { type ServeDashboard, serveDashboard } from "./serve.ts";
