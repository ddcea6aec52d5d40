// Writes the text of docs/testing/fault-list.md from the tables of src/faults/table.
import { CHAOS_FAULTS, FAULTS, TRY_FAULTS, VERBS } from "../src/faults/table/index.ts";
import type { FaultDefinition } from "../src/faults/table/kinds.ts";
import type { VerbDefinition } from "../src/faults/table/verbs.ts";
import { code, table } from "./markdown.ts";

export function faultPage(): string {
  const verbs = Object.entries<VerbDefinition>(VERBS).map(([verb, { master, node = "-", service = "-", endedBy, existsInMemory }]) => [
    code(verb),
    master,
    node,
    service,
    code(endedBy),
    existsInMemory ? "yes" : "no",
  ]);
  const requests = Object.entries<FaultDefinition>(FAULTS).map(([kind, { extraParameter, api, store, finds }]) => [
    code(extraParameter === "delay" ? `${kind} DELAY` : kind),
    api ?? "-",
    store === api ? "the same" : (store ?? "-"),
    finds,
  ]);
  const named = Object.entries(CHAOS_FAULTS).map(([name, { group, uses, victim, course = "" }]) => [
    code(name),
    group,
    uses.map(code).join(", "),
    victim,
    course,
  ]);
  const tried = Object.entries(TRY_FAULTS).map(([name, effect]) => [code(name), effect]);
  return `# All faults

A fault is a verb and a victim. \`trimast pause leader\` is a command, and \`--faults pause@leader\` is the same fault in a [chaos run](chaos.md).
This page is generated from the tables that the commands, \`try\`, the dashboard and \`trimast/testing\` read.

## Faults of a process

A master is given by its name, or as \`leader\` or, in a command, \`follower\`. In a chaos run, \`used\` is the master that the clients use most, and \`unused\` is one that they do not use.
A [hollow node](../nodes/hollow.md#nodes-that-fail) is given by its name, and all those of a zone as \`zone=NAME\`.
A [service](systems.md) of a run is given by its name, or as \`holder\`. [Faults](faults.md#faults-for-masters) shows the commands with their flags.
${table(["Verb", "A master", "A hollow node", "A service", "Ended by", "In `trimast/testing`"], verbs)}
A service's processes are all that its command has started, including daemons. On Linux they are known by their limit on file locks, which has no other effect,
and which the run sets with \`prlimit\` from util-linux. Without that program, a daemon is missed if it clears its environment or sets its title, as nginx and Redis do.

## Faults of requests

\`trimast fault\`, \`trimast try\`, the dashboard and \`trimast/testing\` [aim these at one client](faults.md#faults-for-one-client).
Here, \`kill\` and \`kill-leader\` wait for a write of that client.
${table(["Fault", "A client of the API", "A client of the store (`--store`)", "Finds"], requests)}
## The names of a chaos run

\`--faults\` takes these names, and the groups \`short\` and \`long\`. \`all\` is those two groups and the planned changes.
${table(["Name", "Group", "Uses", "Victim", "Course"], named)}
## Further faults of try

The [plans of \`trimast try\`](try.md#plans) use the faults of requests, and these.
${table(["Fault", "Effect"], tried)}`;
}
