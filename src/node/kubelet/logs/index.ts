export { LOG_BYTES_MAX, LOG_FILES_MAX, ROTATE_MS } from "./limits.ts";
export { type LogSelection, olderLogs, readLog } from "./read.ts";
