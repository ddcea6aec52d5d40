export * from "./backup-file.js";
export * from "./backup-record.js";
export * from "./database-file.js";
