// Needs Unix: its journalctl is a shell script.
// Tier change: it is too slow for the quick tier.
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { serveLogQuery } from "../../../src/node/kubelet/server/log-query.ts";

const base = mkdtempSync(join(tmpdir(), "log-query-"));
const { PATH } = process.env;
beforeAll(() => {
  for (const folder of ["bin", "logs/nginx"]) mkdirSync(join(base, folder), { recursive: true });
  writeFileSync(join(base, "logs/nginx/nginx.log"), "GET /\n");
  writeFileSync(join(base, "logs/syslog"), "boot\n");
  // A journal that knows two services, and says what it was asked for.
  writeFileSync(
    join(base, "bin/journalctl"),
    '#!/bin/sh\n[ "$1" = --field ] && printf "kubelet.service\\nssh.service\\n" && exit\necho "$@"\n',
  );
  chmodSync(join(base, "bin/journalctl"), 0o755);
  process.env["PATH"] = `${join(base, "bin")}:${PATH}`;
});
afterAll(() => {
  process.env["PATH"] = PATH;
  rmSync(base, { recursive: true });
});
async function ask(query: string, path = ""): Promise<readonly [number, string]> {
  const response = await serveLogQuery(join(base, "logs"), path, new URLSearchParams(query));
  if (response.kind === "bytes") return [response.code, Buffer.concat(response.body).toString()];
  const pieces: Uint8Array[] = [];
  await new Promise<void>((end) => response.start({ write: (bytes) => pieces.push(bytes) > 0, end, queuedBytes: 0 }));
  return [response.code, Buffer.concat(pieces).toString()];
}
const USUAL = "--utc --no-pager --output=short-precise";

test.each([
  ["query=kubelet", `${USUAL} --unit=kubelet\n`],
  [
    "query=kubelet&query=ssh&tailLines=5&boot=-1&pattern=fail&sinceTime=2026-01-02T03:04:05%2B01:00",
    `${USUAL} --since=2026-01-02 02:04:05 UTC --pager-end --lines=5 --unit=kubelet --unit=ssh --grep=fail --case-sensitive=false --boot -1\n`,
  ],
  ["query=nginx", "GET /\n"],
  ["query=nginx&query=none", "GET /\n\nlog not found for none\n"],
  ["query=nginx&tailLines=1", "\noptions present and query resolved to log files for [nginx]\ntry without specifying options\n"],
  ["query=/syslog", "boot\n"],
])("%s is answered", async (query, text) => expect(await ask(query)).toEqual([200, text]));

test("without a query it is a file of the folder", async () => expect(await ask("", "syslog")).toEqual([200, "boot\n"]));

test.each([
  ["query=%20", 400, 'query: Invalid value: [" "]: query cannot be empty\n'],
  ["query=ssh&sinceTime=today", 400, 'sinceTime: Invalid value: "today": invalid time format\n'],
  ["query=ssh&boot=1", 406, "boot: Invalid value: 1: must be less than 1\n"],
  ["query=ssh%20--root=x", 406, 'query: Invalid value: "ssh --root=x": input contains unsupported characters\n'],
  ["query=a;b", 406, 'query: Invalid value: "a;b": input contains unsupported characters\n'],
  ["tailLines=5", 406, "query: Required value: cannot be empty with options\n"],
  ["query=a&query=b&query=c&query=d&query=e", 406, "query: Too many: 5: must have at most 4 items\n"],
  ["query=ssh&tailLines=100001", 406, "tailLines: Invalid value: 100001: must be between 0 and 100000, inclusive\n"],
])("%s is refused", async (query, code, text) => expect(await ask(query)).toEqual([code, text]));
