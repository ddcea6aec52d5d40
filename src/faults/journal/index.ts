export {
  COMMAND_INSTANCE,
  INSTANCES_VARIABLE,
  type InstancePorts,
  type RelayPreface,
  readInstancePorts,
  toInstanceAddresses,
} from "./instances.js";
export type { JournalEntry } from "./lines.js";
export { JournalReader } from "./reader.js";
export { JOURNALS_VARIABLE, startJournalFile } from "./writer.js";
