/** Ports to be listened on later, which nobody gets meanwhile: chosen as `--ports auto` chooses. */
export { freePorts } from "../../src/cluster/processes/index.ts";
