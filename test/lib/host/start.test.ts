import {
  chmodSync,
  chownSync,
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { Archive, archiveName, packArchive } from "../../../src/lib/host/start/archive.ts";
import { type CodeCache, openCodeCache } from "../../../src/lib/host/start/code-cache.ts";
import { Parts } from "../../../src/lib/host/start/load.ts";
import { missingRoot } from "../../kit/missing.ts";
import { needing } from "../../kit/needs.ts";
import { IS_WINDOWS } from "../../kit/systems.ts";

const PARTS = {
  "main.js": `const { count } = require("./count.js"); const { join } = require("node:path"); exports.value = join("a", String(count()));`,
  "count.js": "let counted = 0; exports.count = () => ++counted;",
  "broken.js": "exports.a = 1;\nthrow new Error(__dirname);",
  "late.js": `exports.late = () => [${"Math.random(), ".repeat(100)}];`,
};

let folder = "";
let archive: Archive;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trimast-start-"));
  const files = new Map(Object.entries(PARTS).map(([name, text]) => [name, Buffer.from(text)]));
  writeFileSync(join(folder, archiveName("build")), packArchive(files));
  archive = new Archive(folder, "build");
});
afterEach(() => {
  closeSync(archive.fd);
  rmSync(folder, { recursive: true, force: true });
});

/** What was read and written, by part. */
function watched(cache: CodeCache) {
  const seen = { read: [] as string[], written: [] as string[] };
  const spy: CodeCache = {
    read: (part) => {
      const code = cache.read(part);
      if (code !== undefined) seen.read.push(part);
      return code;
    },
    write: (part, code) => {
      seen.written.push(part);
      cache.write(part, code);
    },
  };
  return { seen, spy };
}
function start(program = "main.js") {
  const { seen, spy } = watched(openCodeCache(folder, "build", []));
  return { seen, value: new Parts(archive, spy, true).run(program) };
}
const kept = (): string => join(folder, "code", readdirSync(join(folder, "code"))[0] ?? "");

describe("a program's parts", () => {
  test("are kept as compiled at the first start, and read at the next", () => {
    const names = ["main.js", "count.js"];
    expect(start()).toEqual({ seen: { read: [], written: names }, value: { value: join("a", "1") } });
    expect(start()).toEqual({ seen: { read: names, written: [] }, value: { value: join("a", "1") } });
  });

  test("are saved once more with the functions that have run since", () => {
    const { seen, spy } = watched(openCodeCache(folder, "build", []));
    const parts = new Parts(archive, spy, true);
    const { late } = parts.run("late.js") as { late(): void };
    const cold = readFileSync(join(kept(), "late.js")).length;
    late();
    parts.keepWarmCode();
    parts.keepWarmCode();
    expect([seen.written, readFileSync(join(kept(), "late.js")).length > cold]).toEqual([["late.js", "late.js"], true]);
  });

  test("are loaded once, but for the program itself, which runs anew", () => {
    const parts = new Parts(archive, openCodeCache(folder, "build", []));
    expect([parts.run("main.js"), parts.run("main.js")]).toEqual([{ value: join("a", "1") }, { value: join("a", "2") }]);
  });

  test("name their own file and line in errors", () => {
    const error = (() => {
      try {
        return start("broken.js");
      } catch (thrown) {
        return thrown as Error;
      }
    })() as Error;
    expect(error.message).toBe(folder);
    expect(error.stack).toContain(`${join(folder, "broken.js")}:2:`);
  });

  test("are compiled again where what was kept is damaged, and that is replaced", () => {
    // Before the first start: this process remembers what it compiled, and would not look at the file.
    const path = join(folder, "code", `${process.version}-${process.arch}`);
    openCodeCache(folder, "build", []).write("count.js", Buffer.from("damaged"));
    expect(start()).toEqual({ seen: { read: ["count.js"], written: ["main.js", "count.js"] }, value: { value: join("a", "1") } });
    expect(readFileSync(join(path, "count.js")).length).toBeGreaterThan(2 * "damaged".length);
  });

  test("are compiled again if one byte behind the header is damaged, which V8 would not notice", () => {
    start();
    const code = readFileSync(join(kept(), "count.js"));
    writeFileSync(
      join(kept(), "count.js"),
      code.map((byte, at) => (at === code.length >> 1 ? ~byte : byte)),
    );
    expect(start().seen).toEqual({ read: ["main.js"], written: ["count.js"] });
    expect(start().seen).toEqual({ read: ["main.js", "count.js"], written: [] });
  });

  test("are kept apart for a process with other flags, which could not read them", () => {
    start();
    const flagged = openCodeCache(folder, "build", ["--max-semi-space-size=8"]);
    expect(flagged.read("main.js")).toBeUndefined();
    flagged.write("main.js", Buffer.from("other"));
    expect(start().seen).toEqual({ read: ["main.js", "count.js"], written: [] });
  });

  test.each([
    ['--snapshot-blob="a b/startup.blob"', false],
    ["--require a.cjs", true],
  ])("with NODE_OPTIONS of %s are shared with other processes: %s", (options, isShared) => {
    vi.stubEnv("NODE_OPTIONS", "");
    openCodeCache(folder, "build").write("main.js", Buffer.from("code"));
    vi.stubEnv("NODE_OPTIONS", options);
    const code = openCodeCache(folder, "build").read("main.js");
    vi.unstubAllEnvs();
    expect(code !== undefined).toBe(isShared);
  });

  test("leave no unfinished file", () => {
    start();
    expect(readdirSync(kept()).sort()).toEqual(["count.js", "main.js"]);
  });
});

// Windows keeps the name of an open file until it is closed.
describe.skipIf(IS_WINDOWS)("a replaced package", () => {
  test("still yields its parts, and its folder is not created again", () => {
    rmSync(folder, { recursive: true });
    expect([start().value, existsSync(folder)]).toEqual([{ value: join("a", "1") }, false]);
  });
});

// Windows has no user IDs.
describe.skipIf(IS_WINDOWS)("where the program's folder cannot be written to", () => {
  const home = process.env["XDG_CACHE_HOME"];
  beforeEach(() => {
    process.env["XDG_CACHE_HOME"] = join(folder, "cache");
    // A file in the folder's place refuses root too.
    writeFileSync(join(folder, "code"), "");
  });
  afterEach(() => {
    vi.restoreAllMocks();
    if (home === undefined) delete process.env["XDG_CACHE_HOME"];
    else process.env["XDG_CACHE_HOME"] = home;
  });

  const runAs = (uid: number): void => {
    vi.spyOn(process, "getuid").mockReturnValue(uid);
  };

  test("the user's cache has the code of one build", () => {
    runAs(process.getuid?.() || 1_000);
    mkdirSync(join(folder, "cache", "trimast", "code", "earlier"), { recursive: true });
    expect(start().seen.written).toEqual(["main.js", "count.js"]);
    expect(readdirSync(join(folder, "cache", "trimast", "code"))).toEqual(["build"]);
    expect(start().seen.read).toEqual(["main.js", "count.js"]);
  });
  test("root leaves nothing in a user's home", () => {
    runAs(0);
    expect(start().value).toEqual({ value: join("a", "1") });
    expect(readdirSync(folder)).not.toContain("cache");
  });
});

needing(missingRoot()).test("code that another user could have written is not run", () => {
  start();
  const path = join(kept(), "count.js");
  const code = readFileSync(path);
  chownSync(path, 12345, 12345);
  chmodSync(path, 0o644);
  expect(start().seen).toEqual({ read: ["main.js"], written: ["count.js"] });
  expect(readFileSync(path).length).toBe(code.length);
});
