// A list that is spread into a call overflows the stack at about 120,000 items, and clients choose the length of most lists in these rooms.
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";

const SRC = resolve(import.meta.dirname, "../../src");
const ROOMS = [
  "control-plane",
  "kube",
  "master/faults",
  "networking",
  "node/images/format",
  "node/kubelet",
  "store/mvcc",
  "store/etcd/rpc",
  "store/etcd/member/requests",
];
const CALL = /\.(?:push|unshift|splice|max|min)\(/g;

/** Returns whether the call whose arguments begin the text has a spread among them, and not only inside one of them. */
function spreadsArgument(text: string): boolean {
  let depth = 0;
  for (let i = 0; i < text.length && depth >= 0; i++) {
    if ("([{".includes(text[i] as string)) depth++;
    else if (")]}".includes(text[i] as string)) depth--;
    else if (depth === 0 && text.startsWith("...", i)) return true;
  }
  return false;
}

test("rooms that serve clients use pushAll, maxOf and minOf instead of spreading a list into a call", () => {
  expect([spreadsArgument("a, ...b)"), spreadsArgument("[...a]); f(...b)")]).toEqual([true, false]);
  const files = ROOMS.flatMap((room) =>
    readdirSync(join(SRC, room), { recursive: true, encoding: "utf8" }).map((name) => join(room, name)),
  );
  const wrong = files
    .filter((file) => file.endsWith(".ts"))
    .flatMap((file) => {
      const text = readFileSync(join(SRC, file), "utf8");
      const calls = [...text.matchAll(CALL)].filter((call) => spreadsArgument(text.slice(call.index + call[0].length)));
      return calls.map((call) => `${file}: ${text.slice(call.index, call.index + 40)}`);
    });
  expect(wrong).toEqual([]);
});
