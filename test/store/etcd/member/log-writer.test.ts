import { expect, test } from "vitest";
import { LogWriter } from "../../../../src/store/etcd/member/log-writer.js";
import { entry, floorAt } from "../../raft/single.js";

const RECORD = { term: 1, vote: 0n };

/** The test decides when each write of the log and of the hard state file ends. */
function openWriter() {
  const events: string[] = [];
  const open = new Map<string, (error?: Error) => void>();
  const begin = (file: string, what: string) => {
    events.push(`${file} ${what}`);
    return new Promise<void>((resolve, reject) => open.set(file, (error) => (error ? reject(error) : resolve())));
  };
  const writer = new LogWriter(
    { append: ({ entries, sync }: never) => begin("log", `${textOf(entries)} ${sync ? "synced" : "unsynced"}`) } as never,
    { record: RECORD, update: (change: object) => begin("record", Object.keys(change).join()) } as never,
    {
      persisted: (last) => events.push(`persisted ${textOf([last])}`),
      send: (messages) => events.push(`send ${messages}`),
      fatal: (error) => events.push(`fatal ${error}`),
      nowMs: () => 0,
      written: () => {},
    },
  );
  return {
    writer,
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
