import { COSTS } from "./costs.ts";

/** One of `count` parts of the suite; `number` begins at 1. */
export interface Shard {
  readonly number: number;
  readonly count: number;
}

/** With more shards, one of them might get no file of a tier. */
const SHARDS_MAX = 64;
const UNRECORDED_SECONDS = 1;

/** Parses `I/N`. The default is a single shard with all files. */
export function parseShard(text = "1/1"): Shard {
  const [number = 0, count = 0] = /^\d+\/\d+$/.test(text) ? text.split("/").map(Number) : [];
  if (number >= 1 && number <= count && count <= SHARDS_MAX) return { number, count };
  throw new Error(`"${text}" is no shard: write I/N, such as 2/4, with I from 1 to N and N at most ${SHARDS_MAX}`);
}

/** Balances the shards by duration: files are assigned longest first, each to the least loaded shard. */
export function filesOfShard(files: readonly string[], { number, count }: Shard): readonly string[] {
  const secondsOf = (file: string): number => COSTS[file]?.seconds ?? UNRECORDED_SECONDS;
  const shards = Array.from({ length: count }, () => ({ seconds: 0, files: [] as string[] }));
  for (const file of files.toSorted().toSorted((a, b) => secondsOf(b) - secondsOf(a))) {
    const lightest = shards.reduce((least, shard) => (shard.seconds < least.seconds ? shard : least));
    lightest.seconds += secondsOf(file);
    lightest.files.push(file);
  }
  return shards[number - 1]?.files ?? [];
}
