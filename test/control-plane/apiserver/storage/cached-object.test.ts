import { describe, expect, test } from "vitest";
import { COMPLETE } from "../../../../src/control-plane/apiserver/storage/codec.ts";
import { CachedObject } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { TEXT_BYTES_MAX } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { Packer } from "../../../../src/control-plane/apiserver/storage/packed.ts";
import { type Bytes, utf8, utf8Text } from "../../../../src/lib/base/index.ts";

const UID = "e6fdf1b4-d5f6-459a-9595-eed37e2f8a61";
const HEAD = { kind: "ConfigMap", apiVersion: "v1" };
const decode = Object.assign((value: Bytes) => JSON.parse(utf8Text(value)), { fromText: JSON.parse });
const stored = (note: string, end = COMPLETE): Bytes =>
  utf8(JSON.stringify({ ...HEAD, metadata: { name: "a", uid: UID }, data: { note } }) + end);
const kept = (value: Bytes): CachedObject =>
  CachedObject.toKeep({ key: "/registry/configmaps/default/a", value, revision: 7 }, undefined, {});

describe.each([
  ["ASCII", "plain", COMPLETE],
  ["other letters", "ä€😀", COMPLETE],
  ["the sign for what is no letter", "\ufffd", COMPLETE],
  ["many bytes", "x".repeat(TEXT_BYTES_MAX), COMPLETE],
  ["an earlier release", "plain", ""],
])("a cached value of %s", (_, note, end) => {
  const item = { metadata: { name: "a", uid: UID, resourceVersion: "7" }, data: { note } };

  test.each(["new", "replaced"])("says the same in every form when it is %s", (state) => {
    const value = stored(note, end);
    const object = kept(value);
    if (state === "replaced") object.supersede(new Packer());
    // The store's buffer is used for something else.
    const before = Buffer.from(value);
    value.fill(0);
    expect(before.equals(object.value)).toBe(true);
    expect(object.size).toBe(before.length);
    expect(object.object(decode)).toEqual({ ...HEAD, ...item });
    expect(utf8Text(object.storedJsonBytes(decode) as Bytes)).toBe(JSON.stringify({ ...HEAD, ...item }));
    const inList = object.storedItem(decode) ?? "";
    expect(typeof inList === "string" ? inList : utf8Text(Buffer.concat(inList))).toBe(JSON.stringify(item));
  });

  test("that is pinned has the same bytes from then on", () => {
    const object = kept(stored(note, end));
    object.pin();
    const bytes = object.value;
    object.supersede(new Packer());
    expect(object.value).toBe(bytes);
  });
});

test("bytes that are no UTF-8 stay as they are", () => {
  const value = stored("?");
  value[value.indexOf(0x3f)] = 0xff;
  expect(Buffer.from(value).equals(kept(value).value)).toBe(true);
});
