import { expect, test } from "vitest";
import { parseStages } from "../../../src/node/kubelet/index.ts";

/** `spec` begins on line 5. */
const stage = (spec: string, name = "s"): string =>
  `apiVersion: trimast.dev/v1alpha1\nkind: Stage\nmetadata: {name: ${name}}\nspec:\n  ${spec}\n`;
const STAYS = "next: {stays: true}";
const [A, B] = [stage(STAYS, "a"), stage(STAYS, "b")];

test.each([
  ["a comment after the separator", `${A}--- # the second\n${B}`],
  ["a comment above the first separator", `# two stages\n---\n${A}---\n${B}`],
  ["a last document that is commented out", `${A}---\n${B}---\n# kind: Stage\n`],
  ["document end markers", `${A}...\n---\n${B}...\n`],
  ["CRLF line ends", `${A}---\n${B}`.replaceAll("\n", "\r\n")],
  ["CR line ends", `${A}---\n${B}`.replaceAll("\n", "\r")],
  ["a byte order mark", `\ufeff${A}---\n${B}`],
])("both stages are read from a file with %s", (_, text) => {
  expect(parseStages(text, "s.yaml").map(({ name }) => name)).toEqual(["a", "b"]);
});

test("an empty file has no stages", () => expect(parseStages("", "s.yaml")).toEqual([]));

test.each([
  ['next: {running: {notReady: "*"}}', { next: { notReady: ["*"] } }],
  ["next: {running: {notReady: c}}", { next: { notReady: ["c"] } }],
  ["next: {running: {notReady: [c, d]}}", { next: { notReady: ["c", "d"] } }],
  ["next: {exited: }", { next: { code: 0, reason: "Completed" } }],
  ["next: {stays: yes}", { next: { kind: "stays" } }],
  [`delay: 1m30s\n  ${STAYS}`, { delayMs: 90_000 }],
  [`selector: {matchLabels: {a: "1.10", b: 2, c: true}}\n  ${STAYS}`, { selector: { labels: { a: "1.10", b: "2", c: "true" } } }],
  [
    `selector: {matchLabels: &l {a: x, b: x}, matchAnnotations: {<<: *l, b: z}}\n  ${STAYS}`,
    { selector: { annotations: { a: "x", b: "z" } } },
  ],
])("%j is read", (spec, expected) => expect(parseStages(stage(spec), "s.yaml")).toMatchObject([expected]));

test.each([
  ["selector: {owner: {kind: Job}}", "s.yaml:5:21: owner: write a string"],
  ["selector: {matchLabels: {version: 1.10}}", "s.yaml:5:37: matchLabels: YAML reads 1.10 as 1.1; write it in quotes"],
  ["selector: {matchLabels: {version: }}", "matchLabels: write a string"],
  ["selector: {matchLabels: [a]}", "s.yaml:5:27: `matchLabels` must be a mapping"],
  ["selector: {images: &a [*a]}", "images: write a string"],
  ["selector: {images: *a}", "s.yaml:5:22: unknown anchor a"],
  ["selectr: {}", "s.yaml:5:3: unknown key `selectr`: did you mean `selector`?"],
  ["next: {exited: {message: m}}", "s.yaml:5:19: unknown key `message`: known keys: code, reason"],
  ["next: {exited: {code: true}}", "s.yaml:5:25: code: write a number from 0 to 255"],
  ["next: {running: {notReady: [{name: c}]}}", "s.yaml:5:31: notReady: write a string"],
  ["next: {stays: false}", "s.yaml:5:17: `stays` must be a mapping"],
  ["delay: -1s", "s.yaml:5:10: spec.delay: -1s is not a duration"],
  ["delay: 1s\n  delay: 2s", "s.yaml:6:3: Map keys must be unique"],
])("%j is refused with its position", (spec, message) => expect(() => parseStages(stage(spec), "s.yaml")).toThrow(message));

test("lines are counted from the start of the file", () => {
  expect(() => parseStages(`${A}---\n${stage("from: Dead")}`, "s.yaml")).toThrow("s.yaml:11:9: spec.from");
});
