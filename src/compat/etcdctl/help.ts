import type { Command } from "./invocation.ts";
import type { FlagTable } from "./syntax/flags.ts";

function formatColumns(rows: readonly (readonly [string, string])[]): string {
  const width = Math.max(...rows.map(([left]) => left.length));
  return rows.map(([left, right]) => `  ${left.padEnd(width)}  ${right}`).join("\n");
}

export const formatFlags = (flags: FlagTable): string =>
  formatColumns(
    Object.entries(flags).map(([name, flag]) => [
      `${flag.short ? `-${flag.short}, ` : "    "}--${name}${flag.type === "boolean" ? "" : ` <${flag.type}>`}`,
      `${flag.help}${flag.default === undefined ? "" : ` (default: ${flag.default})`}`,
    ]),
  );

/** `path` is the program's name and the words that lead to the command. */
export function formatHelp(path: readonly string[], { usage, summary, subcommands }: Command, flags: FlagTable): string {
  const sections = [`Usage: ${[...path, subcommands ? "<command>" : "[flags]", usage ?? []].flat().join(" ")}`, `${summary}.`];
  if (subcommands)
    sections.push(`Commands:\n${formatColumns(Object.entries(subcommands).map(([name, command]) => [name, command.summary]))}`);
  if (Object.keys(flags).length > 0) sections.push(`Flags:\n${formatFlags(flags)}`);
  return [...sections, `"${path[0]} options" lists the flags that all commands have.`].join("\n\n");
}
