import { describe, expect, test } from "vitest";
import { parseTxnFlags, parseTxnInput } from "../../src/cli/kv/arguments.ts";
import { keysJson, kvJson } from "../../src/cli/kv/json.ts";
import { fromLatin1, leaseId, utf8 } from "../../src/lib/base/index.ts";
import { prefixEnd } from "../../src/store/etcd/api/index.ts";
import { runInProcess } from "../kit/in-process.ts";

const compareOf = (text: string) => parseTxnFlags({ if: [text] }).compare[0];
const operationOf = (text: string) => parseTxnFlags({ else: [text] }).failure[0];

describe("kv arguments", () => {
  test("a prefix ends at the next key that does not have it", () => {
    expect(prefixEnd(utf8("a/"))).toEqual(utf8("a0"));
    expect([...prefixEnd(Uint8Array.of(1, 0xff))]).toEqual([2]);
    expect([...prefixEnd(Uint8Array.of(0xff, 0xff))]).toEqual([0]);
    expect(operationOf('get "" --prefix')).toMatchObject({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
  });

  test.each([
    ['version("a") = "0"', { result: "equal", target: { kind: "version", number: 0 } }],
    ["mod(a)>5", { result: "greater", target: { kind: "mod", number: 5 } }],
    ["c(a) != 1", { result: "notEqual", target: { kind: "create", number: 1 } }],
    ['value(a) = "x y"', { result: "equal", target: { kind: "value", value: utf8("x y") } }],
    ["value('a')<'x\\n'", { result: "less", target: { kind: "value", value: utf8("x\\n") } }],
    ["value(a)=à", { result: "equal", target: { kind: "value", value: utf8("à") } }],
    ["lease(a) = 1f", { result: "equal", target: { kind: "lease", lease: leaseId(31n) } }],
    ["lease(a) = ffffffffffffffff", { result: "equal", target: { kind: "lease", lease: leaseId(-1n) } }],
  ])("the comparison %s", (text, expected) => {
    expect(compareOf(text)).toMatchObject({ key: utf8("a"), ...expected });
  });

  test.each([
    ...["==", ">=", "<=", "<>", "=!"].map((operator) => [`value("a") ${operator} "me"`, "unknown operator"]),
    ...["a = 1", "size(a) = 1", "value(a) =", "value(a) = x y", 'value(a) = "x', 'mod("a") > "1" junk'].map((text) => [text, "malformed"]),
    ["version(a) = x", "not a whole number"],
    ["lease(a) = xyz", "bad lease ID"],
  ])("the comparison %s is refused", (text, message) => {
    expect(() => compareOf(text)).toThrow(message);
  });

  test.each([
    [`put "a b" 'c d'`, { kind: "put", key: utf8("a b"), value: utf8("c d") }],
    [String.raw`put r "a\nb caf\u00e9 \xff"`, { value: fromLatin1("a\nb caf\xc3\xa9 \xff") }],
    ["put k v --lease=1f --prev-kv", { lease: 31n, prevKv: true }],
    ["put k -- -5", { value: utf8("-5") }],
    ["get a --prefix --rev 7", { kind: "range", rangeEnd: utf8("b"), revision: 7 }],
    ["del a z", { kind: "deleteRange", rangeEnd: utf8("z") }],
  ])("the operation %s", (text, expected) => {
    expect(operationOf(text)).toMatchObject(expected);
  });

  test.each([
    ...[
      "putt a 1",
      "d a",
      "put a",
      "put a b c",
      'put a "b',
      'put a "b"c',
      String.raw`put a "\q"`,
      "get a b c",
      "get a --rev=-1",
      "get a --stream",
    ],
    ...['del "--x" a', 'del "--prefix" a', "del a --prefx", 'del "a b', 'del "" --prefix', 'del a ""', "del a b --from-key", "del a b c"],
  ])("the operation %s is refused", (text) => {
    expect(() => operationOf(text)).toThrow(expect.objectContaining({ name: "CommandFailure" }));
  });

  test.each([
    ['value("o") = "me"\n\n\ndel data\n\n', [1, 0, 1]],
    ["\nput a 1\n", [0, 1, 0]],
    ["mod(a)>1\r\n\r\nput a 1\r\n\r\nget a", [1, 1, 1]],
    ["mod(a)>1\r\rput a 1\r", [1, 1, 0]],
    ["\ufeffmod(a)>1\n \nput a 1\nput b 2\n\n\n\n", [1, 2, 0]],
  ])("each blank line of %j ends one part", async (text, lengths) => {
    const { compare, success, failure } = await parseTxnInput(utf8(text));
    expect([compare.length, success.length, failure.length]).toEqual(lengths);
  });

  test("a transaction in UTF-16 is read, and an empty one or a fourth part is refused", async () => {
    expect((await parseTxnInput(Buffer.from("\ufeff\r\nput a é", "utf16le"))).success).toMatchObject([{ value: utf8("é") }]);
    const damaged = parseTxnInput(Buffer.from("\ufeff\nput a \ud800", "utf16le"));
    await expect(damaged).rejects.toMatchObject({ code: "TE0002", message: expect.stringContaining("line 2: it is damaged UTF-16") });
    await expect(parseTxnInput(utf8("\n"))).rejects.toThrow("no transaction");
    await expect(parseTxnInput(utf8("mod(a)>1\n\n\n\ndel a\n"))).rejects.toThrow("fourth part");
  });

  test.each([
    ["del", "job1", "job10", "--from-key"],
    ["del", "job1", "job10", "--prefix"],
    ["del", "job", "--prefix", "--from-key"],
    ["del", "", "--prefix"],
    ["del", "", "--from-key"],
    ["del", "a", ""],
    ["del", "caf\ufffd"],
    ["get", "a", "b", "--prefix"],
    ["get", "a", "--keys-only", "-o", "value"],
    ["txn", "--then", "get a --keys-only", "-o", "value"],
    ["watch", "a", "--prefix", "--from-key"],
    ["put", "a", "1", "--lease", "xyz"],
  ])("kv %s %j %j is refused before it connects", async (...args) => {
    const { code, stderr } = await runInProcess(["kv", ...args, "--endpoints", "unix://no-such-socket"]);
    expect([code, stderr]).toEqual([2, expect.stringContaining("TE0002")]);
  });

  test("bytes that are not UTF-8 appear in base64, under another name", () => {
    const kv = { key: utf8("k"), value: Uint8Array.of(0xff, 0), createRevision: 2, modRevision: 3, version: 1, lease: leaseId(-1n) };
    expect(kvJson(kv)).toEqual({ key: "k", valueBase64: "/wA=", createRevision: 2, modRevision: 3, version: 1, lease: "ffffffffffffffff" });
    expect([keysJson([kv.key]), keysJson([kv.key, kv.value])]).toEqual([{ keys: ["k"] }, { keysBase64: ["aw==", "/wA="] }]);
  });
});
