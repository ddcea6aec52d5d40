export { type EtcdEntry, EtcdLogTail, type EtcdRequest, type EtcdTail, parseRequest, REQUEST_FIELD } from "./log.ts";
export { LogDamaged } from "./log-records.ts";
export { EtcdDatabase, NoEtcdDatabase } from "./read.ts";
export { type RestoredMembers, readRestoredLog } from "./restored-log.ts";
export { type DatabaseHead, EtcdDatabaseWriter } from "./write.ts";
