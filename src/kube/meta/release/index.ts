export * from "./record.ts";
export * from "./releases.ts";
