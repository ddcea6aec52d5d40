export { RemoteError } from "../../api/index.js";
export { RemoteAdmin } from "./admin.js";
export { proxyAdviceIn, type RemoteTls } from "./channel.js";
export { RemoteEtcd, type RemoteOptions } from "./client.js";
