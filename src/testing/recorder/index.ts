export { type RecordedFacts, type RecordOptions, recordCluster } from "./record.js";
