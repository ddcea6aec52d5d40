export { quorumFrame } from "./quorum.js";
export { type ServeDashboard, serveDashboard } from "./serve.js";
