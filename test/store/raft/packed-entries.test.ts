import { expect, test } from "vitest";
import { index, term } from "../../../src/lib/base/index.ts";
import { PACK_BYTES } from "../../../src/store/raft/limits.ts";
import { PackedEntries } from "../../../src/store/raft/packed-entries.ts";

test("a large entry that waits to be sent stays whole when the log is compacted", () => {
  const data = Buffer.alloc(PACK_BYTES + 1, "entry");
  const packed = new PackedEntries();
  packed.add([{ term: term(1), index: index(1), kind: "command", data }]);
  const waiting = packed.at(1);
  packed.dropTo(index(1));
  expect(data.equals(waiting.data)).toBe(true);
});
