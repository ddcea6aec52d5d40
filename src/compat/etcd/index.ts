export { ACCEPTED, REFUSED } from "./accepted.js";
export { readConfigFile } from "./config-file.js";
export { discoverCluster } from "./discovery.js";
export { etcdSettings, SUPPORTED, storeFlags } from "./flags.js";
export { etcdLog } from "./log.js";
export { dataDirOf, type EtcdMaster, etcdMaster } from "./master.js";
export { serviceManager, type TellServiceManager, watchdogMs } from "./service-manager.js";
export { suggestFinishUpgrade } from "./upgrade-hint.js";
export { placeLog } from "./wal-directory.js";
