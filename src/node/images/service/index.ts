export { remoteImages } from "./client.ts";
export { type NodeImage, type NodeImages, nodeImages } from "./operations.ts";
export { ImageServiceError } from "./protocol.ts";
export { type ImageService, isSocketListening, serveImages } from "./server.ts";
