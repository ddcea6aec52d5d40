import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { slashed } from "../kit/systems.ts";
import { BANNED_CALLS, BANNED_IMPORTS, GROUPS, ROOMS } from "../rooms.ts";

const SRC = resolve(import.meta.dirname, "../../src");
const FILES = readdirSync(SRC, { recursive: true, encoding: "utf8" })
  .map(slashed)
  .filter((f) => /\.tsx?$/.test(f))
  .sort();
const IMPORT = /^(?:import|export)\s(?:[^"';]*?\sfrom\s)?"([^"]+)"/gm;
/** Loaded when it is needed. */
const LATE_IMPORT = /\bimport\("([^"]+)"\)/g;
const BANNED_IN_PURE =
  /\bDate\.now\b|\bMath\.random\b|\bset(?:Timeout|Interval|Immediate)\b|\basync\b|\bawait\b|\bPromise\b|\bperformance\.now\b|\bqueueMicrotask\b/;

function roomOf(file: string): string {
  const fits = Object.keys(ROOMS).filter((room) => file.startsWith(`${room}/`));
  return fits.sort((a, b) => b.length - a.length)[0] ?? "";
}
function importsOf(file: string): string[] {
  const text = withoutComments(readFileSync(join(SRC, file), "utf8"));
  return [...text.matchAll(IMPORT), ...text.matchAll(LATE_IMPORT)].map((m) => m[1] as string);
}
function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, "").replace(/\/\/.*$/gm, "");
}
const target = (file: string, spec: string): string => slashed(relative(SRC, resolve(SRC, dirname(file), spec)));

describe("rooms", () => {
  test("every file lives in a room", () => {
    expect(FILES.filter((f) => roomOf(f) === "")).toEqual([]);
  });

  test("nobody imports a room that the table does not allow", () => {
    const wrong = FILES.flatMap((file) =>
      importsOf(file).flatMap((spec) => {
        const mine = roomOf(file);
        if (!spec.startsWith(".")) return [];
        const theirs = roomOf(target(file, spec));
        return theirs === mine || ROOMS[mine]?.may.includes(theirs) ? [] : [`${file} -> ${theirs}`];
      }),
    );
    expect(wrong).toEqual([]);
  });

  test("src/ holds the groups, and a group imports only groups before it", () => {
    expect(readdirSync(SRC).filter((name) => name !== "README.md")).toEqual([...GROUPS].sort());
    const rank = (room: string): number => GROUPS.findIndex((group) => `${room}/`.startsWith(`${group}/`));
    const upward = Object.entries(ROOMS).flatMap(([room, { may }]) =>
      may.filter((other) => rank(other) > rank(room)).map((other) => `${room} -> ${other}`),
    );
    expect(upward).toEqual([]);
  });

  test("the table allows what is used, and no more", () => {
    const used = new Map(Object.keys(ROOMS).map((room) => [room, new Set<string>()]));
    for (const file of FILES) {
      const theirs = importsOf(file).filter((spec) => spec.startsWith("."));
      for (const spec of theirs) used.get(roomOf(file))?.add(roomOf(target(file, spec)));
    }
    const idle = Object.entries(ROOMS).flatMap(([room, { may }]) =>
      may.filter((other) => !used.get(room)?.has(other)).map((other) => `${room} -> ${other}`),
    );
    expect(idle).toEqual([]);
  });

  test("another room is entered through its index or its types only", () => {
    const wrong = FILES.flatMap((file) =>
      importsOf(file).flatMap((spec) => {
        if (!spec.startsWith(".")) return [];
        const to = target(file, spec);
        if (roomOf(to) === roomOf(file) || to.startsWith("lib/wire/gen/")) return [];
        return /(^|\/)(index|types)\.ts$/.test(to) ? [] : [`${file} -> ${to}`];
      }),
    );
    expect(wrong).toEqual([]);
  });

  test("only rooms that serve a machine import node: modules", () => {
    const wrong = FILES.filter((f) => ROOMS[roomOf(f)]?.node !== true && importsOf(f).some((s) => s.startsWith("node:")));
    expect(wrong).toEqual([]);
  });

  test("a command parses and prints: no room uses a module or a call that is banned in it", () => {
    const wrong = FILES.flatMap((file) => {
      const room = roomOf(file);
      // Node's modules can also be imported without their prefix.
      const modules = importsOf(file).map((spec) =>
        spec.startsWith(".") ? roomOf(target(file, spec)) : spec.replace(/^(node:)?/, "node:"),
      );
      const imports = (BANNED_IMPORTS[room] ?? []).filter((name) => modules.includes(name));
      const calls = (BANNED_CALLS[room] ?? []).filter((name) => withoutComments(readFileSync(join(SRC, file), "utf8")).includes(name));
      return [...imports, ...calls].map((name) => `${file} -> ${name}`);
    });
    expect(wrong).toEqual([]);
  });

  test("pure rooms hold no clock, random, timer or promise", () => {
    const wrong = FILES.filter(
      (f) => ROOMS[roomOf(f)]?.pure === true && BANNED_IN_PURE.test(withoutComments(readFileSync(join(SRC, f), "utf8"))),
    );
    expect(wrong).toEqual([]);
  });

  test("no import cycle at run time, late imports included", () => {
    const graph = new Map(FILES.map((f) => [f, runtimeImports(f)]));
    expect(findCycle(graph)).toEqual([]);
  });

  test("no import cycle in the groups that compose programs, not even of types", () => {
    const filesOf = (file: string): string[] => importsOf(file).flatMap((spec) => (spec.startsWith(".") ? [target(file, spec)] : []));
    const composing = /^(cluster|master|operations|testing|compat|library|cli|node\/(process|lifecycle|registry))\//;
    expect(findCycle(new Map(FILES.filter((f) => composing.test(f)).map((f) => [f, filesOf(f)])))).toEqual([]);
  });

  test("every room has a README of under 40 lines", () => {
    const rooms = [...new Set(FILES.map(roomOf))];
    const wrong = rooms.filter((room) => {
      try {
        return readFileSync(join(SRC, room, "README.md"), "utf8").split("\n").length > 40;
      } catch {
        return true;
      }
    });
    expect(wrong).toEqual([]);
  });

  test("no default export, no any, no enum", () => {
    const wrong = FILES.filter(
      (f) =>
        !f.startsWith("lib/wire/gen/") &&
        /^export default|:\s*any\b|\bas any\b|^\s*(?:export )?enum /m.test(withoutComments(readFileSync(join(SRC, f), "utf8"))),
    );
    expect(wrong).toEqual([]);
  });
});

function runtimeImports(file: string): string[] {
  const text = readFileSync(join(SRC, file), "utf8").replace(/^(?:import|export) type [^;]*;/gm, "");
  return [...text.matchAll(IMPORT), ...text.matchAll(LATE_IMPORT)]
    .map((m) => m[1] as string)
    .filter((s) => s.startsWith("."))
    .map((s) => target(file, s));
}

function findCycle(graph: ReadonlyMap<string, readonly string[]>): string[] {
  const done = new Set<string>();
  const path: string[] = [];
  const visit = (file: string): string[] => {
    const at = path.indexOf(file);
    if (at >= 0) return [...path.slice(at), file];
    if (done.has(file)) return [];
    path.push(file);
    for (const next of graph.get(file) ?? []) {
      const cycle = visit(next);
      if (cycle.length > 0) return cycle;
    }
    path.pop();
    done.add(file);
    return [];
  };
  for (const file of graph.keys()) {
    const cycle = visit(file);
    if (cycle.length > 0) return cycle;
  }
  return [];
}
