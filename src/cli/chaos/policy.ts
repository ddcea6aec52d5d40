import { FINDING_NAMES, type FindingName, rowOf, toKindFlag } from "../../faults/findings/index.ts";
import type { Policy } from "../../faults/verdict/index.ts";
import { CliError } from "../errors.ts";
import type { ChaosFlags, ChosenFaults } from "./flags.ts";

// Parses the flags that decide what fails a chaos run.

const KIND_FLAGS = FINDING_NAMES.filter((kind) => !rowOf(kind).alwaysFails)
  .map(toKindFlag)
  .sort();

function parseKinds(list: string | undefined, flag: "--fail-on" | "--allow"): readonly FindingName[] {
  return (list?.split(",") ?? []).map((text) => {
    const kind = FINDING_NAMES.find((known) => toKindFlag(known) === text.trim());
    if (kind === undefined)
      throw new CliError("TE0002", `${flag}: unknown kind of finding ${JSON.stringify(text)}`, {
        fix: `use any of ${KIND_FLAGS.join(",")}`,
      });
    if (rowOf(kind).alwaysFails)
      throw new CliError("TE0002", `${flag} ${text}: that always fails the run, and cannot be allowed`, { fix: "leave it out" });
    return kind;
  });
}

export function parsePolicy(flags: ChaosFlags, { names, singleNames }: ChosenFaults): Policy {
  const failOn = parseKinds(flags.failOn, "--fail-on");
  const allow = parseKinds(flags.allow, "--allow");
  const both = allow.find((kind) => failOn.includes(kind));
  if (both !== undefined)
    throw new CliError("TE0001", `--allow ${toKindFlag(both)} contradicts --fail-on`, { fix: "leave one of them out" });
  return {
    isStrict: flags.strict !== false,
    requiresVerdict: flags.requireVerdict !== false,
    failOn,
    allow,
    hasMaxWait: flags.maxWait !== undefined,
    namedFaults: singleNames,
    groupedFaults: flags.faults === undefined ? [] : names,
    endsWhenCovered: flags.untilCovered === true,
    hasOnlyOwnFaults: names.length === 0,
  };
}
