export { METHOD_NAMES, PROTOCOL_VERSION } from "./methods.ts";
export { type DriverStreams, serveDriver } from "./serve.ts";
