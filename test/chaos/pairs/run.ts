import { type Entrance, lostProtections } from "./protections.ts";

/** A cluster with all protections, and what can be done to it. Each operation leaves it running. */
export interface Subject {
  /** `probe` checks the protections in the middle of an operation. */
  readonly operations: Readonly<Record<string, (probe: () => Promise<void>) => Promise<unknown>>>;
  entrances(): readonly Entrance[];
  close(): Promise<void>;
}

/** A sequence in which each item directly follows each other one, and itself, exactly once (a de Bruijn sequence of order 2). */
export function allPairs<T>(items: readonly T[]): readonly T[] {
  const walk = items.flatMap((first, i) => [first, ...items.slice(i + 1).flatMap((second) => [first, second])]);
  return [...walk, ...items.slice(0, 1)];
}

interface PairsOptions {
  readonly only?: readonly string[] | undefined;
  readonly progress: (line: string) => void;
}

/** Plays each operation after each other one. It stops at the first fault, because all later pairs would begin with it. */
export async function runPairs(subject: Subject, { only, progress }: PairsOptions): Promise<{ pairs: number; wrong?: string }> {
  const probe = async (): Promise<void> => {
    for (const entrance of subject.entrances()) {
      const lost = await lostProtections(entrance);
      if (lost.length > 0) throw new Error(`lost in ${entrance.dataDir}: ${lost.join(", ")}`);
    }
  };
  const walk = allPairs(Object.entries(subject.operations).filter(([name]) => only?.includes(name) ?? true));
  let pair = "the start";
  try {
    await probe();
    for (const [i, [name, operate]] of walk.entries()) {
      pair = `${name} after ${walk[i - 1]?.[0] ?? "the start"}`;
      await operate(probe);
      await probe();
      progress(`${i + 1} of ${walk.length}: ${pair}`);
    }
    return { pairs: Math.max(0, walk.length - 1) };
  } catch (error) {
    return { pairs: 0, wrong: `${pair}: ${(error as Error).message}` };
  } finally {
    await subject.close();
  }
}
