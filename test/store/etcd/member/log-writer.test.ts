import { expect, test } from "vitest";
import { LogWriter } from "../../../../src/store/etcd/member/log-writer.ts";
import { entry, floorAt } from "../../raft/single.ts";

const RECORD = { term: 1, vote: 0n };

/** The test decides when each write of the log and of the hard state file ends. */
function openWriter() {
  const events: string[] = [];
  const seen = { nowMs: 100, hardStates: [] as unknown[], records: [] as object[], tookMs: [] as number[] };
  const open = new Map<string, (error?: Error) => void>();
  const begin = (file: string, what: string) => {
    events.push(`${file} ${what}`);
    return new Promise<void>((resolve, reject) => open.set(file, (error) => (error ? reject(error) : resolve())));
  };
  const writer = new LogWriter(
    {
      append: ({ entries, hardState, sync }: never) => {
        seen.hardStates.push(hardState);
        return begin("log", `${textOf(entries)} ${sync ? "synced" : "unsynced"}`);
      },
    } as never,
    {
      record: RECORD,
      update: (change: object) => {
        seen.records.push(change);
        return begin("record", Object.keys(change).join());
      },
    } as never,
    {
      persisted: (last) => events.push(`persisted ${textOf([last])}`),
      commitPersisted: () => {},
      send: (messages) => events.push(`send ${messages}`),
      fatal: (error) => events.push(`fatal ${error}`),
      nowMs: () => seen.nowMs,
      written: (ms) => seen.tookMs.push(ms),
    },
  );
  return {
    writer,
    seen,
    write(persist: object | null, ...messages: string[]) {
      writer.write(persist && { entries: [], hardState: null, mustSync: true, ...persist }, messages as never);
      return events.splice(0);
    },
    async finish(file: string, error?: Error) {
      open.get(file)?.(error);
      await new Promise(setImmediate);
      return events.splice(0);
    },
  };
}
const textOf = (entries: readonly { index: number; term: number }[]) => `[${entries.map(({ index, term }) => `${index}/${term}`)}]`;

test("a message waits for every earlier write, also if it brings none itself", async () => {
  const { write, finish } = openWriter();
  expect(write({ entries: [entry(1, 1)] }, "a")).toEqual(["log [1/1] synced"]);
  expect(write(null, "b")).toEqual([]);
  expect(await finish("log")).toEqual(["persisted [1/1]", "send a", "send b"]);
  expect(write(null, "c")).toEqual(["send c"]);
});

test("what comes during a write is one batch, in which a rewritten tail replaces the earlier one", async () => {
  const { write, finish } = openWriter();
  const commitOnly = { hardState: { ...RECORD, commit: 1 }, mustSync: false };
  expect(write(commitOnly)).toEqual(["log [] unsynced"]);
  write({ entries: [entry(2, 1), entry(3, 1)] }, "a");
  write({ entries: [entry(3, 2)] }, "b");
  write(commitOnly);
  expect(await finish("log")).toEqual(["log [2/1,3/2] synced"]);
  expect(await finish("log")).toEqual(["persisted [3/2]", "send a,b"]);
});

test.each([
  ["term", { hardState: { ...RECORD, term: 2 } }, "term,vote"],
  ["vote", { hardState: { ...RECORD, vote: 2n } }, "term,vote"],
  ["floor", { floor: floorAt(1, 5) }, "term,vote,floor"],
])("after a new %s, messages wait for both files", async (_what, persist, fields) => {
  for (const [first = "", second = ""] of [
    ["log", "record"],
    ["record", "log"],
  ]) {
    const { write, finish } = openWriter();
    expect(write(persist, "a")).toEqual([`record ${fields}`, "log [] synced"]);
    expect([await finish(first), await finish(second)]).toEqual([[], ["send a"]]);
  }
});

test("after a failed write, nothing is sent or written", async () => {
  const { writer, write, finish } = openWriter();
  write({ entries: [entry(1, 1)] }, "a");
  expect(await finish("log", new Error("EIO"))).toEqual(["fatal Error: EIO"]);
  expect([write(null, "b"), write({ entries: [entry(2, 1)] })]).toEqual([[], []]);
  await expect(writer.idle()).rejects.toThrow("EIO");
});

test("without a write, a message leaves at once and counts as no write", () => {
  const { write, seen } = openWriter();
  expect([write(null, "a"), seen.tookMs]).toEqual([["send a"], []]);
});

test("a batch keeps the newest hard state and floor, also if later steps bring none", async () => {
  const { write, finish, seen } = openWriter();
  const [hardState, floor] = [{ ...RECORD, commit: 1 }, floorAt(1, 5)];
  write({ entries: [entry(1, 1)] });
  write({ hardState, floor, entries: [entry(2, 1)] });
  write({ entries: [entry(2, 2)] });
  expect(await finish("log")).toContain("log [2/2] synced");
  expect([seen.hardStates, seen.records]).toEqual([[null, hardState], [{ ...RECORD, floor }]]);
});

test("only a batch that needs it is synced, and entries always need it", async () => {
  const { writer, write, finish } = openWriter();
  write({ entries: [entry(1, 1)] });
  await finish("log");
  expect(write({ hardState: { ...RECORD, commit: 1 }, mustSync: false })).toEqual(["log [] unsynced"]);
  await finish("log");
  expect(writer.syncs).toBe(1);
  expect(() => write({ entries: [entry(2, 1)], mustSync: false })).toThrow("entries must be synced");
});

test("the duration of a write is known while it runs, and reported at its end", async () => {
  const { writer, write, finish, seen } = openWriter();
  write({ entries: [entry(1, 1)] });
  seen.nowMs += 7;
  expect([writer.busy, writer.writingMs()]).toEqual([true, 7]);
  await finish("log");
  expect([writer.busy, writer.writingMs(), seen.tookMs]).toEqual([false, 0, [7]]);
});

test("the writer is idle only after the queued batch, and a failed write ends the wait", async () => {
  const { writer, write, finish } = openWriter();
  const ends: string[] = [];
  const wait = () =>
    void writer.idle().then(
      () => ends.push("idle"),
      (error) => ends.push(String(error)),
    );
  const endsAfterWrite = async (error?: Error) => {
    await finish("log", error);
    return ends.splice(0);
  };
  wait();
  expect(await endsAfterWrite()).toEqual(["idle"]);
  write({ entries: [entry(1, 1)] });
  wait();
  write({ entries: [entry(2, 1)] });
  expect([await endsAfterWrite(), await endsAfterWrite()]).toEqual([[], ["idle"]]);
  write({ entries: [entry(3, 1)] });
  wait();
  expect(await endsAfterWrite(new Error("EIO"))).toEqual(["Error: EIO"]);
  wait();
  expect(await endsAfterWrite()).toEqual(["Error: EIO"]);
});
