import { expect, test } from "vitest";
import { toCliError } from "../../src/cli/errors.ts";
import { CLUSTER_KINDS, resolveFix } from "../../src/cluster/settings/advice.ts";
import { translateLevelError } from "../../src/store/backend/failures.ts";

const systemError = (code: string, syscall: string, path?: string): Error =>
  Object.assign(new Error(`${code}: refused, ${syscall}`), { code, syscall, ...(path === undefined ? {} : { path }) });

const cases = [
  { name: "a file system without locks", error: systemError("ENOLCK", "open", "/x"), code: "TE0117", message: "/x: ENOLCK: refused, open" },
  {
    name: "a file system without sockets",
    error: Object.assign(systemError("EPERM", "listen"), { address: "/x/control.sock" }),
    code: "TE0117",
    message: "/data: EPERM: refused, listen",
  },
  { name: "a full disk", error: systemError("ENOSPC", "write"), code: "TE0115", message: "/data: ENOSPC: refused, write" },
  { name: "a quota that is used up", error: systemError("EDQUOT", "open", "/x"), code: "TE0115", message: "/x: EDQUOT: refused, open" },
  {
    name: "a disk that can only be read",
    error: systemError("EROFS", "mkdir", "/x"),
    code: "TE0116",
    message: "/x: EROFS: refused, mkdir",
  },
  { name: "a folder of another user", error: systemError("EACCES", "open", "/x"), code: "TE0116", message: "/x: EACCES: refused, open" },
  {
    name: "a port, which is no matter of disks",
    error: systemError("EACCES", "listen"),
    code: "TE0003",
    message: "EACCES: refused, listen",
  },
];
test.each(cases)("the command line tells $name in its own words", ({ error, code, message }) => {
  expect(toCliError(error, () => "/data")).toMatchObject({ code, message });
});

test("no place is guessed, and a path that the message has is not repeated", () => {
  expect(toCliError(systemError("ENOSPC", "write"), () => undefined).message).toBe("ENOSPC: refused, write");
  expect(toCliError(systemError("ENOSPC", "open '/x'", "/x")).message).toBe("ENOSPC: refused, open '/x'");
});

test.each([systemError("ENOSPC", "write"), systemError("ENOLCK", "open"), systemError("EROFS", "mkdir")])(
  "the advice for $code starts no cluster, because the command may have been a restore",
  (error) => {
    for (const kind of CLUSTER_KINDS) expect(resolveFix(toCliError(error).fix, kind)).not.toMatch(/trimast up|start/);
  },
);

test.each([
  ["No space left on device", "ENOSPC"],
  ["Disk quota exceeded", "EDQUOT"],
  ["Read-only file system", "EROFS"],
  ["Stale file handle", "ESTALE"],
  ["No locks available", "ENOLCK"],
])("%s is no damage of the database", (text, code) => {
  expect(
    translateLevelError(Object.assign(new Error(`IO error: 000003.log: ${text}`), { code: "LEVEL_IO_ERROR" }), "d", "checkpoint"),
  ).toMatchObject({ code });
});
