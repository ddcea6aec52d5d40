import { expect, test } from "vitest";
import { folderFor } from "../kit/folder.js";
import { findChanges } from "./changed-types.js";
import type { ReleaseTypes } from "./types.js";

const work = folderFor("trimast-changes-");

/** Each row has a member of a release, today's member, and the places that must be reported. */
const CASES: readonly (readonly [released: string, today: string, places: readonly string[]])[] = [
  ["put(request: { key: Uint8Array }): void", "put(request: { key: Uint8Array | string }): void", [".put(0).key"]],
  ["put(key: string | number): void", "put(key: string): void", [".put(0)"]],
  ["put(key: string): void", "put(key?: string): void", [".put(0)"]],
  ["get(): Promise<string>", "get(): Promise<string | undefined>", [".get()"]],
  ["get(): { value?: string }[]", "get(): { value: string }[]", [".get().value"]],
  ["list(): string[]", "list(): readonly string[]", [".list()"]],
  ["on(listener: (id: number) => void): void", "on(listener: (id: bigint) => void): void", [".on(0)(0)"]],
  ["get(): { a: 1; b: 2 }", "get(): { a: 1 }", [".get().b"]],
  ['kind: "a" | "b" | "c"', 'kind: "a" | "b"', [".kind"]],
  ['kind: "a" | "b"', "kind: string", [".kind"]],
  ['act: { do: "a"; n: 1 } | { do: "b"; n: 1 }', 'act: { do: "b"; n: 2 } | { do: "a"; n: 1 }', [".act.n"]],
  ['kind: "a" | "b"', 'kind: "a" | "b" | "c"', []],
  ['act: { do: "a" } | { do: "b" }', 'act: { do: "c" } | { do: "b" } | { do: "a" }', []],
  ["get(options: { a: 1 }): { b: 2 }", "get(options: { a: 1; c?: 3 }, more?: 4): { b: 2; d: 5 }; other(): void", []],
  ["get(key: string): string", "get(key: number): number; get(key: string): string", []],
];

const declaring = (members: readonly string[]): ReleaseTypes => ({
  entries: { ".": "index" },
  files: { index: members.map((member, i) => `export interface Case${i} { ${member} }`).join("\n") },
});

test("wider and narrower types are found, and additions and growing sets are not", () => {
  const [released, today] = [declaring(CASES.map(([member]) => member)), declaring(CASES.map(([, member]) => member))];
  const changes = findChanges(new Map([["release", released]]), today, work).get("release") ?? [];
  const expected = CASES.flatMap(([, , places], i) => places.map((place) => `Case${i}${place}`));
  expect(changes.map(({ place }) => place).sort()).toEqual(expected.sort());
});
