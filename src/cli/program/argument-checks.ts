import type { Command } from "commander";
import { CliError } from "../errors.ts";

// Refuses command lines that an unset shell variable or a slip would turn into a wider command than the user meant.

/** The arguments of these commands are data or another program's command line, in which an empty string has a meaning. */
const TAKES_EMPTY_ARGUMENTS: ReadonlySet<string> = new Set(["kv", "kubectl", "run", "try", "build"]);
/** An empty value of these options widens nothing. */
const TAKES_EMPTY_VALUE: ReadonlySet<string | undefined> = new Set(["--disable", "--tls-san", "--password"]);
/** With two values for one of these, it is unknown which cluster the user means. */
const CHOOSES_CLUSTER: ReadonlySet<string | undefined> = new Set(["--data-dir", "--name", "--cluster", "--root-dir", "--endpoints"]);

/** Adds the checks to a command and to all of its subcommands. */
export function addArgumentChecks(command: Command, takesEmptyArguments = false): void {
  const name = command.name();
  for (const option of command.options) {
    const values = new Set<string>();
    command.on(`option:${option.name()}`, (value: string | null | undefined) => {
      if (typeof value !== "string") return;
      if (value === "" && !TAKES_EMPTY_VALUE.has(option.long))
        throw new CliError("TE0002", `${option.long} is empty`, { fix: `give ${option.long} a value, or leave it out` });
      if (values.add(value).size > 1 && CHOOSES_CLUSTER.has(option.long))
        throw new CliError("TE0002", `${option.long} is given twice: ${[...values].join(" and ")}`, { fix: "leave one of them out" });
    });
  }
  const allowsEmpty = takesEmptyArguments || TAKES_EMPTY_ARGUMENTS.has(name);
  if (!allowsEmpty && command.commands.length === 0)
    command.hook("preAction", () => {
      if (command.args.includes(""))
        throw new CliError("TE0002", `an argument of ${name} is empty`, { fix: "give it a value, or leave it out" });
    });
  for (const subcommand of command.commands) addArgumentChecks(subcommand, allowsEmpty);
}
