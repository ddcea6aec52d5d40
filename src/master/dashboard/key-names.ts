import { isUtf8 } from "node:buffer";
import { asBuffer, type Bytes } from "../../lib/base/index.ts";

// Keys are bytes, and the page needs a distinct text for each. Visible UTF-8 stays as it is, and every other byte is written as \xNN.

/** This matches the bytes of one character, if they are UTF-8, and otherwise a single byte. */
const CHARACTER = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|./gs;
const NEEDS_ESCAPE = /[\p{Cc}\p{Cf}\\]/u;

export const formatKeyName = (key: Bytes): string =>
  asBuffer(key)
    .toString("latin1")
    .replace(CHARACTER, (character) => {
      const bytes = Buffer.from(character, "latin1");
      const text = bytes.toString("utf8");
      return isUtf8(bytes) && !NEEDS_ESCAPE.test(text) ? text : bytes.toString("hex").replace(/../g, "\\x$&");
    });

export const parseKeyName = (name: string): Bytes =>
  Buffer.concat(name.split(/\\x([0-9a-f]{2})/).map((part, i) => Buffer.from(part, i % 2 === 0 ? "utf8" : "hex")));
