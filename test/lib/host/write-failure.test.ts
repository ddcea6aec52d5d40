// Needs Unix: Windows has no number for EDQUOT.
import { constants } from "node:os";
import { expect, test } from "vitest";
import { classifyWriteFailure } from "../../../src/lib/host/folders/index.ts";

test.each([
  { code: "ENOSPC", errno: -constants.errno.ENOSPC, is: "noRoom" },
  // As Node tells of a quota that is used up.
  { code: `Unknown system error -${constants.errno.EDQUOT}`, errno: -constants.errno.EDQUOT, is: "noRoom" },
  { code: "EROFS", errno: -constants.errno.EROFS, is: "notWritable" },
  { code: "ENOENT", errno: -constants.errno.ENOENT, is: undefined },
])("$code", ({ is, ...error }) => {
  expect(classifyWriteFailure(Object.assign(new Error("write"), error))).toBe(is);
});
