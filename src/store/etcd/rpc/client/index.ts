export { RemoteError } from "../../api/index.ts";
export type { TracedPut } from "./admin.ts";
export { RemoteAdmin } from "./admin.ts";
export { proxyAdviceIn, type RemoteTls } from "./channel.ts";
export { RemoteEtcd, type RemoteOptions } from "./client.ts";
