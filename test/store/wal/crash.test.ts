import { describe, expect, test } from "vitest";
import { index, type Random, seededRandom, term, utf8Text } from "../../../src/lib/base/index.ts";
import type { Disk, DiskFile } from "../../../src/lib/host/index.ts";
import { SimDisk } from "../../../src/lib/host/sim/index.ts";
import { createWal, openWal, type Wal, type WalContents, type WalHardState, type WalOptions } from "../../../src/store/wal/index.ts";
import { DIRECTORY, entry, hard, IDENTITY, NO_LOG, ORIGIN } from "./bed.ts";

/** What the log must hold. */
interface Model {
  readonly start: number;
  readonly startTerm: number;
  /** "index/term/text" by index. */
  readonly entries: ReadonlyMap<number, string>;
  readonly hardState: WalHardState;
}

interface Operation {
  readonly run: (wal: Wal) => Promise<void>;
  readonly after: Model;
}

const EMPTY: Model = { start: 0, startTerm: 0, entries: new Map(), hardState: hard(1, 0n, 0) };
const lastOf = (model: Model): number => Math.max(model.start, ...model.entries.keys());
const termAt = (model: Model, at: number): number => Number(model.entries.get(at)?.split("/")[1] ?? model.startTerm);

function nextAppend(model: Model, random: Random): Operation {
  const last = lastOf(model);
  const rewriting = random.chance(1, 8) && last > model.hardState.commit;
  const inTerm = rewriting ? model.hardState.term + 1 : model.hardState.term;
  const first = rewriting ? model.hardState.commit + 1 + random.below(last - model.hardState.commit) : last + 1;
  const many = random.chance(1, 10) ? 1 : 1 + random.below(6);
  const added = Array.from({ length: many }, (_, n) => entry(first + n, "abcdefg".repeat(random.below(200)), inTerm));
  const kept = [...model.entries].filter(([at]) => at < first);
  const entries = new Map([...kept, ...added.map((e): [number, string] => [e.index, textOf(e)])]);
  const commit = random.chance(1, 2) ? model.hardState.commit : Math.min(model.hardState.commit + 1, first + many - 1);
  const hardState = rewriting || random.chance(1, 4) ? hard(inTerm, random.uint64(), commit) : null;
  return {
    run: (wal) => wal.append({ entries: added, hardState, sync: true }),
    after: { ...model, entries, hardState: hardState ?? model.hardState },
  };
}

function nextOperation(model: Model, random: Random): Operation {
  const { hardState } = model;
  const kind = random.below(20);
  if (kind < 12) return nextAppend(model, random);
  if (kind < 16) {
    const commit = index(Math.max(hardState.commit, Math.min(lastOf(model), hardState.commit + random.below(4))));
    const moved = { ...hardState, commit };
    return { run: (wal) => wal.append({ entries: [], hardState: moved, sync: false }), after: { ...model, hardState: moved } };
  }
  if (kind < 19 || model.hardState.commit <= model.start) {
    const start = model.start + random.below(Math.max(1, model.hardState.commit - model.start + 1));
    const startTerm = start === model.start ? model.startTerm : termAt(model, start);
    const entries = new Map([...model.entries].filter(([at]) => at > start));
    return {
      run: (wal) => wal.cut({ index: index(start), term: term(startTerm) }),
      after: { ...model, start, startTerm, entries },
    };
  }
  const start = lastOf(model) + 1 + random.below(50);
  const state = hard(hardState.term, hardState.vote, start);
  return {
    run: (wal) => wal.reset({ index: index(start), term: term(hardState.term) }, state),
    after: { start, startTerm: hardState.term, entries: new Map(), hardState: state },
  };
}

const textOf = (e: WalContents["entries"][number]): string => `${e.index}/${e.term}/${utf8Text(e.data)}`;

/** The log may know an older start than the model (it forgets lazily), never less than the model's entries. */
function agrees(contents: WalContents, model: Model): boolean {
  const behind = contents.entries.filter((each) => each.index > model.start);
  const same = behind.length === model.entries.size && behind.every((each) => model.entries.get(each.index) === textOf(each));
  const { term: hardTerm, vote } = contents.hardState;
  return same && contents.start.index <= model.start && hardTerm === model.hardState.term && vote === model.hardState.vote;
}

/** One disk through several lives: random work until the disk's n-th completion, which is the crash. */
async function runSeed(seed: number, wrap: (disk: Disk) => Disk = (disk) => disk): Promise<string> {
  const random = seededRandom(seed);
  let left = Number.POSITIVE_INFINITY;
  let crashed = (): void => {};
  const delay = (run: () => void) => {
    if (left-- > 0) run();
    else crashed();
  };
  const sim = new SimDisk({ random: random.fork("disk"), delay });
  const options = (): WalOptions => ({
    disk: wrap(sim.disk),
    directory: DIRECTORY,
    log: NO_LOG,
    limits: { firstSegmentBytes: 8192, segmentBytes: 16384, recycledSegmentsMax: random.below(3) },
  });
  let wal = await createWal({ ...options(), identity: IDENTITY, start: ORIGIN, hardState: EMPTY.hardState });
  let acknowledged = EMPTY;
  let trace = "";
  for (let life = 0; life < 5; life++) {
    let underWay = acknowledged;
    const crash = new Promise<void>((resolve) => {
      crashed = resolve;
    });
    left = 1 + random.below(120);
    const work = async () => {
      for (;;) {
        const operation = nextOperation(acknowledged, random);
        underWay = operation.after;
        await operation.run(wal);
        acknowledged = operation.after;
      }
    };
    await Promise.race([work(), crash]);
    left = Number.POSITIVE_INFINITY;
    if (random.chance(1, 4)) sim.kill();
    else sim.crash();
    const opened = await openWal(options());
    if (opened === "absent") throw new Error("the log is gone");
    const { contents } = opened;
    const fits = [acknowledged, underWay].find((model) => agrees(contents, model));
    if (fits === undefined) throw new Error(`seed ${seed}, life ${life}: acknowledged entries are lost or changed`);
    trace += `${contents.start.index}+${contents.entries.length}~${contents.tornBytes} `;
    // A commit index may be forgotten, but not below what was cut off.
    const commit = index(Math.max(contents.hardState.commit, fits.start));
    acknowledged = { ...fits, hardState: { ...contents.hardState, commit } };
    wal = opened.wal;
  }
  return trace;
}

/** A disk that says "durable" before it is. */
function lying(disk: Disk): Disk {
  const file = (inner: DiskFile): DiskFile => ({
    read: (offset, length) => inner.read(offset, length),
    write: (offset, bytes) => inner.write(offset, bytes),
    writeDurably: (offset, bytes) => inner.write(offset, bytes),
    sync: () => inner.sync(),
    size: () => inner.size(),
    truncate: (length) => inner.truncate(length),
    close: () => inner.close(),
  });
  return {
    open: async (path, mode) => file(await disk.open(path, mode)),
    readFile: (path) => disk.readFile(path),
    replaceFile: (path, bytes) => disk.replaceFile(path, bytes),
    list: (directory) => disk.list(directory),
    makeDirectory: (path) => disk.makeDirectory(path),
    remove: (path) => disk.remove(path),
    rename: (from, to) => disk.rename(from, to),
    syncDirectory: (directory) => disk.syncDirectory(directory),
    freeBytes: () => disk.freeBytes(),
    lock: (path) => disk.lock(path),
  };
}

describe("a log on a disk that crashes", () => {
  test("never loses what was acknowledged: 400 seeds of five lives each", async () => {
    for (let seed = 0; seed < 400; seed++) await runSeed(seed);
  });

  test("same seed, same trace", async () => {
    expect(await runSeed(42)).toBe(await runSeed(42));
    expect(await runSeed(42)).not.toBe(await runSeed(43));
  });

  test("canary: an acknowledgement before the sync is caught", async () => {
    const caught: unknown[] = [];
    for (let seed = 0; seed < 40; seed++) await runSeed(seed, lying).catch((error: unknown) => caught.push(error));
    expect(caught.length).toBeGreaterThan(10);
  });
});
