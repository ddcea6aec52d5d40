export { openRecording } from "./file.ts";
export { HistoryRecorder } from "./history.ts";
export { type Ending, fromBytes, type ReadAt, RecordingUnreadable, readRecording } from "./reader.ts";
export type { ChangeRecord, KeyRecord, Recorded, Start } from "./records.ts";
export { RecordingWriter } from "./writer.ts";
