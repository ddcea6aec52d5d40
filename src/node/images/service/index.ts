export { remoteImages } from "./client.js";
export { type NodeImage, type NodeImages, nodeImages } from "./operations.js";
export { ImageServiceError } from "./protocol.js";
export { type ImageService, isSocketListening, serveImages } from "./server.js";
