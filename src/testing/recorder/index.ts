import type { RecordedFacts, RecordOptions } from "./record.js";

export { assertFileDoesNotExist, checkRecordable } from "./checks.js";
export type { RecordedFacts, RecordOptions };

/** Records the store's history and the dashboard's feed. The recorder is loaded on first use, so that `trimast run` starts without it. */
export const recordCluster = async (options: RecordOptions): Promise<RecordedFacts> => (await import("./record.js")).recordCluster(options);
