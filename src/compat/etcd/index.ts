export { ACCEPTED, REFUSED } from "./accepted.js";
export { COMMANDS } from "./commands.js";
export { readConfigFile } from "./config-file.js";
export { etcdSettings, SUPPORTED, storeFlags } from "./flags.js";
export { etcdLog } from "./log.js";
export type { EtcdMemberConfig } from "./member-config.js";
export { prepareMember } from "./prepare.js";
export { serviceManager, type TellServiceManager, watchdogMs } from "./service-manager.js";
export { suggestFinishUpgrade } from "./upgrade-hint.js";
