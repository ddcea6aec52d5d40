export { INSTANCES_VARIABLE, type InstancePorts, readInstancePorts, toInstanceUrls } from "./instances.js";
export type { JournalEntry } from "./lines.js";
export { JournalReader } from "./reader.js";
export { JOURNALS_VARIABLE, startJournalFile } from "./writer.js";
