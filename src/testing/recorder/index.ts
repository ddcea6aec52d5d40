import type { RecordedFacts, RecordOptions } from "./record.ts";

export { assertFileDoesNotExist, checkRecordable } from "./checks.ts";
export type { RecordedFacts, RecordOptions };

/** Records the store's history and the dashboard's feed. The recorder is loaded on first use, so that `trimast run` starts without it. */
export const recordCluster = async (options: RecordOptions): Promise<RecordedFacts> => (await import("./record.ts")).recordCluster(options);
