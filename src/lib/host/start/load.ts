import { createRequire } from "node:module";
import { homedir } from "node:os";
import { join } from "node:path";
import { Script } from "node:vm";
import { Archive, setOwnArchive } from "./archive.ts";
import { type CodeCache, openCodeCache } from "./code-cache.ts";
import { exitOnSignalsAsInit } from "./init-signals.ts";
import { applySourceMaps } from "./source-maps.ts";

/** A part of a program, as a CommonJS module. */
type Part = (exports: object, require: (id: string) => unknown, module: { exports: object }, dirname: string) => void;

interface Compiled {
  readonly part: string;
  readonly script: Script;
}

/** Code is saved again after this time, when a master has usually started and served its first requests. */
const WARM_UP_MS = 10_000;

/** V8 refuses code that was made with other flags than it has now: that is no reason to replace it. Those of the command line have a folder of their own. */
const hasUsualFlags = (): boolean => !process.env["NODE_OPTIONS"];

/** Parts of the programs in one archive, each loaded once, from V8's own form of it where that was kept. */
export class Parts {
  readonly #archive: Archive;
  readonly #cache: CodeCache;
  readonly #mayReplace: boolean;
  readonly #require: NodeJS.Require;
  readonly #loaded = new Map<string, { exports: object }>();
  /** Compiled anew, and not kept yet. */
  #compiled: Compiled[] = [];
  /** Parts whose code was cached when they were loaded, and so lacks the functions that have run since. */
  #cold: Compiled[] = [];
  #depth = 0;

  constructor(archive: Archive, cache: CodeCache, mayReplace: boolean = hasUsualFlags()) {
    this.#archive = archive;
    this.#cache = cache;
    this.#mayReplace = mayReplace;
    this.#require = createRequire(join(archive.folder, "program.cjs"));
  }

  /** Runs it anew, with the parts behind it as they are. */
  run(program: string): object {
    this.#loaded.delete(program);
    return this.#load(program);
  }

  #load(part: string): object {
    const before = this.#loaded.get(part);
    if (before !== undefined) return before.exports;
    const module = { exports: {} };
    this.#loaded.set(part, module);
    this.#depth++;
    try {
      const start = this.#compile(part).runInThisContext() as Part;
      start(module.exports, (id) => (id.startsWith("./") ? this.#load(id.slice(2)) : this.#require(id)), module, this.#archive.folder);
    } finally {
      this.#depth--;
    }
    if (this.#depth === 0) this.#keep();
    return module.exports;
  }

  #compile(part: string): Script {
    const filename = join(this.#archive.folder, part);
    const cachedData = this.#cache.read(part);
    // On the first line, so that lines are counted as in the file.
    const source = `(function (exports, require, module, __dirname) {${this.#archive.read(part)}\n})`;
    const script = new Script(source, { filename, ...(cachedData && { cachedData }) });
    if (cachedData === undefined || (script.cachedDataRejected && this.#mayReplace)) this.#compiled.push({ part, script });
    return script;
  }

  /** Saves the compiled code now, so that it includes what the parts ran at their start. */
  #keep(): void {
    this.#save(this.#compiled);
    this.#cold.push(...this.#compiled.splice(0));
  }

  /** V8 compiles a function at its first call, so code that is saved later spares the next start more work. Does nothing if all parts came from the cache. */
  keepWarmCode(): void {
    this.#save(this.#cold.splice(0));
  }

  #save(compiled: readonly Compiled[]): void {
    // Saving would create the folders of a deleted package again, or write into those of another release.
    if (compiled.length === 0 || !this.#archive.isInstalled) return;
    for (const { part, script } of compiled) this.#cache.write(part, script.createCachedData());
  }
}

/** A user without a name, as containers have them, may have no home, and Node throws where it is asked for. Docker gives them the same one. */
function ensureHome(): void {
  try {
    homedir();
  } catch {
    process.env["HOME"] = "/";
  }
}

/** Maps the stack to source positions before Node.js prints the error. */
function showSource(error: unknown): void {
  if (error instanceof Error && error.stack !== undefined) Reflect.set(error, "stack", applySourceMaps(error.stack, __dirname));
}

/** The build takes this from `engines` in package.json. It is a major and a minor number, such as "26.14". */
declare const NODE_VERSION_MIN: string;

/** npm only warns of an old Node.js, which would fail later with an obscure error. Bun and Deno report versions of their own choice. */
function refuseOldNode(): void {
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  const [majorMin = 0, minorMin = 0] = NODE_VERSION_MIN.split(".").map(Number);
  if ("Bun" in globalThis || "Deno" in globalThis || (major === majorMin ? minor >= minorMin : major > majorMin)) return;
  console.error(`Trimast needs Node.js ${NODE_VERSION_MIN} or later, but ${process.execPath} is ${process.versions.node}.`);
  process.exit(1);
}

/**
 * Node.js cuts small buffers from shared slabs, and one buffer that is kept holds its whole slab. With the default slabs of 64 KiB, open
 * streams held half as much memory again as the connections' budget allows.
 */
const BUFFER_SLAB_BYTES = 8 * 1024;

let parts: Parts | undefined;
/** The entry files in `dist` call this function. A worker thread passes the descriptor of its process's archive. */
export function run(program: string, build: string, fd?: number): void {
  refuseOldNode();
  Buffer.poolSize = BUFFER_SLAB_BYTES;
  ensureHome();
  parts ??= openParts(new Archive(__dirname, build, fd), build);
  parts.run(program);
}

function openParts(archive: Archive, build: string): Parts {
  exitOnSignalsAsInit();
  setOwnArchive(archive);
  const opened = new Parts(archive, openCodeCache(__dirname, build));
  process.on("uncaughtExceptionMonitor", showSource);
  process.on("exit", () => opened.keepWarmCode());
  setTimeout(() => opened.keepWarmCode(), WARM_UP_MS).unref();
  return opened;
}
