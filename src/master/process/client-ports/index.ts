export { openLoopbackPort } from "./loopback.js";
export { openClientPorts, servingOf } from "./ports.js";
