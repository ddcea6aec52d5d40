export { type EtcdEntry, EtcdLogTail, type EtcdRequest, type EtcdTail, parseRequest, REQUEST_FIELD } from "./log.js";
export { LogDamaged } from "./log-records.js";
export { EtcdDatabase, NoEtcdDatabase } from "./read.js";
export { type RestoredMembers, readRestoredLog } from "./restored-log.js";
export { type DatabaseHead, EtcdDatabaseWriter } from "./write.js";
