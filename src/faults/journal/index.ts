export {
  INSTANCES_VARIABLE,
  type InstancePorts,
  type RelayPreface,
  readInstancePorts,
  toInstanceAddresses,
} from "./instances.ts";
export type { JournalEntry } from "./lines.ts";
export { JournalReader } from "./reader.ts";
export { JOURNALS_VARIABLE, startJournalFile } from "./writer.ts";
