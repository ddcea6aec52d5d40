export { type Entrance, HttpFront, type HttpFrontOptions, type ServerCertificate } from "./front.ts";
export type { Backend, Directions, Received } from "./messages.ts";
export { protocolOf } from "./protocol-of.ts";
