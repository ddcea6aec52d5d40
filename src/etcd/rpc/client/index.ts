export { RemoteError } from "../../api/index.js";
export { RemoteAdmin } from "./admin.js";
export { RemoteEtcd, type RemoteOptions } from "./client.js";
export type { RemoteTls } from "./connection.js";
