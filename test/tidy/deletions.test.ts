// Tier quick: it is cheap for its folder.
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { slashed } from "../kit/systems.ts";

const SRC = resolve(import.meta.dirname, "../../src");
/** The rooms that hold a member's files. */
const ROOMS = ["store/wal", "store/backend", "store/etcd/member", "store/etcd/guard"];
const DELETES = /\bdisk\.remove\(|\bfile\.truncate\(|\b(?:rm|rmdir|unlink|truncate)(?:Sync)?\(|\.destroy\(/;

test("only the room disposal deletes a member's files", () => {
  const files = ROOMS.flatMap((room) =>
    readdirSync(join(SRC, room), { recursive: true, encoding: "utf8" }).map((file) => slashed(join(room, file))),
  );
  const deleting = files.filter((file) => file.endsWith(".ts") && DELETES.test(readFileSync(join(SRC, file), "utf8")));
  expect(deleting).toEqual([]);
});
