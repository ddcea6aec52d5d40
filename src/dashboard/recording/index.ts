export { openRecording } from "./file.js";
export { HistoryRecorder } from "./history.js";
export { type Ending, fromBytes, type ReadAt, RecordingUnreadable, readRecording } from "./reader.js";
export type { ChangeRecord, KeyRecord, Recorded, Start } from "./records.js";
export { RecordingWriter } from "./writer.js";
