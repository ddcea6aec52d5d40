import { expect, test } from "vitest";
import type { NodeNetwork } from "../../../src/networking/network/index.ts";
import { letPodsThrough } from "../../../src/node/process/traffic/forward-rules.ts";

const COMMENT = "trimast-1a";
/** A packet filter that keeps what it is told. */
function filterWith(...rules: string[]) {
  const changes: string[] = [];
  const run = async ([, , command = "", ...rule]: readonly string[]) => {
    const line = `-A ${rule.join(" ")}`;
    if (command === "-S") return { exitCode: 0, stdout: ["-P FORWARD DROP", ...rules].join("\n"), stderr: "" };
    changes.push(command);
    if (command === "-I") rules.unshift(line);
    else if (rules.includes(line)) rules.splice(rules.indexOf(line), 1);
    return { exitCode: 0, stdout: "", stderr: "" };
  };
  return { changes, rules, network: { run, try: run } as unknown as NodeNetwork };
}
const letThrough = ({ network }: ReturnType<typeof filterWith>) => letPodsThrough(network, { comment: COMMENT, range: "10.244.0.0/24" });

test("pods are let through again when another program emptied the filter, and nothing changes while they are", async () => {
  const filter = filterWith();
  await letThrough(filter);
  expect(filter.rules).toHaveLength(4);
  filter.changes.length = 0;
  await letThrough(filter);
  expect(filter.changes).toEqual([]);
  filter.rules.length = 0;
  const undo = await letThrough(filter);
  expect(filter.rules).toHaveLength(4);
  await undo?.();
  expect(filter.rules).toEqual([]);
});

test("rules of another node, whose name begins alike, are not taken for one's own", async () => {
  const others = Array.from({ length: 4 }, (_, i) => `-A FORWARD -s 10.9.${i}.0/24 -m comment --comment "${COMMENT}b" -j ACCEPT`);
  const filter = filterWith(...others);
  await letThrough(filter);
  expect(filter.rules).toHaveLength(8);
});
