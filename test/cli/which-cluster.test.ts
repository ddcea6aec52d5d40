import { Command } from "commander";
import { expect, test } from "vitest";
import { addClusterSelectionFlags, choosesClusterByFlag, directoryOf } from "../../src/cli/which-cluster.ts";

function chosen(...args: readonly string[]): unknown {
  const command = choosesClusterByFlag(addClusterSelectionFlags(new Command())).option("--root-dir <dir>");
  return command
    .action(() => {})
    .parse(args, { from: "user" })
    .opts()["dataDir"];
}

test("--cluster chooses a cluster by its name", () => {
  expect(chosen("--cluster", "blue")).toBe(directoryOf("blue"));
  expect(() => chosen("--cluster", "../blue")).toThrow("--cluster ../blue: a name begins");
});

test.each(["--data-dir", "--root-dir", "--name"])("--cluster with %s is refused", (flag) => {
  expect(() => chosen("--cluster", "blue", flag, "green")).toThrow("both choose");
});
