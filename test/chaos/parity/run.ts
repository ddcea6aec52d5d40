// Faulty and correct clients must fare the same on `trimast/testing` as on real masters.
import { playFault } from "./play.ts";
import { SUBJECTS } from "./subjects.ts";
import { CLIENTS, expectedOutcomes, FAULTS } from "./table.ts";

/** Plays the table on a new cluster of each kind, and returns the cells that differ from it. */
export async function runParity(progress: (line: string) => void): Promise<readonly string[]> {
  const wrong: string[] = [];
  const plays = Object.entries(SUBJECTS).map(async ([kind, start]) => {
    const subject = await start();
    try {
      for (const fault of FAULTS) {
        const [actual, expected] = [await playFault(subject, fault), expectedOutcomes(fault)];
        progress(`${kind}, ${fault}: ${CLIENTS.map((name) => `${name} ${actual[name]}`).join(", ")}`);
        for (const name of CLIENTS)
          if (actual[name] !== expected[name])
            wrong.push(`${kind}, ${fault}: ${name} ${actual[name]}, but the table says ${expected[name]}`);
        await subject.repair();
      }
    } finally {
      await subject.stop();
    }
  });
  for (const play of await Promise.allSettled(plays)) if (play.status === "rejected") throw play.reason;
  return wrong;
}
