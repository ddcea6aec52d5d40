export * from "./backup-file.ts";
export * from "./backup-record.ts";
export * from "./database-file.ts";
