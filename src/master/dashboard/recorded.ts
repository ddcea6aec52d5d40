import { readClusterFile } from "../../cluster/directory/index.ts";
import { openRecording, readRecording } from "../../dashboard/recording/index.ts";

/** States in one answer: longer recordings are thinned out. */
const STATES_MAX = 1_200;

/** What the feed told of a topic while the recording was made that this cluster replays; nothing in other clusters. */
export function recordedStates(dataDir: string, topic: string): readonly object[] {
  const file = readClusterFile(dataDir)?.recording;
  if (file === undefined) return [];
  const open = openRecording(file);
  try {
    let states: object[] = [];
    let [seen, each] = [0, 1];
    for (const record of readRecording(open.read)) {
      if (record.kind !== "state" || record.topic !== topic || seen++ % each !== 0) continue;
      states.push(record.data);
      if (states.length < STATES_MAX) continue;
      states = states.filter((_, i) => i % 2 === 0);
      each *= 2;
    }
    return states;
  } finally {
    open.close();
  }
}
