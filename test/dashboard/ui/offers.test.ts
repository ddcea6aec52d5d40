import { expect, test } from "vitest";
import { toFaultCliArguments } from "../../../src/dashboard/server/feed/index.ts";
import { availableFaults } from "../../../src/dashboard/ui/clients/offers.ts";
import { FAULT_KINDS, getFaultDefinition, validateFault } from "../../../src/faults/table/index.ts";

test.each(["api", "store"] as const)("every fault of the table for the %s is offered, and can be set as it is offered", (side) => {
  const faults = availableFaults({ user: "app", side, target: "x", delayMs: 500, forMs: 10_000 }).flatMap(([, some]) => some);
  expect(faults.map(({ kind }) => kind).sort()).toEqual(
    FAULT_KINDS.filter(
      (kind) => getFaultDefinition(kind)[side] !== undefined && getFaultDefinition(kind).injectionPoint !== "connection",
    ).sort(),
  );
  const problems = faults.flatMap(
    (fault) => validateFault(getFaultDefinition(fault.kind).extraParameter === "revision" ? { ...fault, revision: 7 } : fault) ?? [],
  );
  expect(problems).toEqual([]);
  expect(faults.filter(({ target }) => target === undefined).map(({ kind }) => kind)).toEqual(
    side === "api" ? ["discovery-error", "renewals-withheld"] : ["renewals-withheld", "lease-end", "no-leader", "token-expire"],
  );
});

test("a fault as arguments of the command line, where neither a user nor a key is taken for a flag", () => {
  const fault = { kind: "watch-late", side: "store", user: "-a b", target: "--k", delayMs: 1_500, forMs: 60_000 } as const;
  expect(toFaultCliArguments(fault, [])).toEqual(["--user=-a b", "--for=1m", "--store", "--", "watch-late", "--k", "1500ms"]);
});
