export { documentV2, documentV3 } from "./documents.ts";
export { OpenApi } from "./handler.ts";
export { groupOf } from "./paths.ts";
export { encodeDocument } from "./protobuf.ts";
export { type RemoteDocument, type RemoteDocuments, remoteDocument, urlIn } from "./remote.ts";
