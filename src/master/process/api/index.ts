// This entry point is separate because it loads the whole API server, which a store member or a restore does not need.
export { readAdmissionConfig } from "./admission.js";
export { apiServerIdentity, chooseAdvertisedAddress } from "./api.js";
export { type Files, readFiles } from "./api-files.js";
export type { ApiHost } from "./api-settings.js";
export { type ServeRemote, serveRemote } from "./remote-api.js";
export { connectStore, StoreAway } from "./store-wait.js";
