export { openLoopbackPort } from "./loopback.js";
export { openClientPorts, toServerOptions } from "./ports.js";
