// Tier change: it is too slow for the quick tier.
import type { Command } from "commander";
import { expect, test } from "vitest";
import { runCommandLine } from "../../src/cli/dispatch.ts";
import type { Out } from "../../src/cli/out.ts";
import { FIRST_STEPS, HELP } from "../../src/cli/program/help.ts";
import { buildProgram } from "../../src/cli/program/program.ts";
import { PLAIN } from "../../src/cli/style.ts";
import { defaultClusterSpec, effectiveKeys } from "../../src/cluster/settings/index.ts";

const outTo = (print: (text: string) => void): Out => ({
  style: PLAIN,
  errorStyle: PLAIN,
  isTty: false,
  print,
  printData: (data) => print(String(data)),
  complain: print,
});
const ignore = (): void => {};
const ENTRIES = Object.values(HELP).flatMap((group) => Object.entries(group));
const commandsOf = (parent: Command, prefix = ""): readonly (readonly [string, Command])[] =>
  parent.commands.flatMap((command) => [
    [prefix + command.name(), command] as const,
    ...commandsOf(command, `${prefix}${command.name()} `),
  ]);

test("every command has a description, and an example unless it only groups others", () => {
  const commands = new Map(commandsOf(buildProgram(outTo(ignore), ignore)));
  expect([...commands.keys()].sort()).toEqual(ENTRIES.map(([path]) => path).sort());
  expect(ENTRIES.filter(([path, entry]) => entry.length < 2 && commands.get(path)?.commands.length === 0)).toEqual([]);
});

test.each(ENTRIES.flatMap(([path, [, ...examples]]) => examples.map((example) => [example, path])).concat(FIRST_STEPS.map((e) => [e, ""])))(
  "the example `trimast %s` parses",
  async (example = "", path = "") => {
    const program = buildProgram(outTo(ignore), ignore);
    const ran: string[] = [];
    for (const [name, command] of commandsOf(program)) command.action(() => void ran.push(name));
    const words = (example.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ""));
    await program.parseAsync(words, { from: "user" });
    expect(ran).toEqual([path || expect.any(String)]);
  },
);

test.each([
  [[], /Kubernetes API[\s\S]*Store commands:\n {2}etcd /],
  [["version"], /^trimast v\d/],
  [["help", "down"], /Examples:\n {2}trimast down/],
])("trimast %j", async (args, pattern) => {
  const printed: string[] = [];
  expect(
    await runCommandLine(
      args,
      outTo((text) => void printed.push(text)),
    ),
  ).toBe(0);
  expect(printed.join("\n")).toMatch(pattern);
});

test("stop suggests down", () =>
  expect(runCommandLine(["stop"], outTo(ignore))).rejects.toMatchObject({ code: "TE0002", fix: expect.stringContaining("trimast down") }));

test("the effective configuration has the file's names and units", () => {
  const keys = effectiveKeys({ ...defaultClusterSpec(1), eventTtlMs: 120_000 });
  const values = Object.fromEntries(keys.map(({ key, value }) => [key, value]));
  expect(values).toMatchObject({ "store.maxTxnOps": 128, "store.electionTimeout": "1s", history: "5m", eventTtl: "2m" });
  expect(Object.keys(values)).toContain("masters.m1.apiserver");
});
