// This entry point is separate because it loads the whole API server, which a store member or a restore does not need.
export { readAdmissionConfig } from "./admission.ts";
export { apiServerIdentity, chooseAdvertisedAddress } from "./api.ts";
export { type Files, readFiles } from "./api-files.ts";
export type { ApiHost } from "./api-settings.ts";
export { type ServeRemote, serveRemote } from "./remote-api.ts";
export { connectStore, StoreAway } from "./store-wait.ts";
