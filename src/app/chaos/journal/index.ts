export { JournalReader } from "./reader.js";
export { JOURNALS_VARIABLE, keepJournalFile } from "./writer.js";
