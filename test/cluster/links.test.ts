import { expect, test } from "vitest";
import { connectedMajority } from "../../src/cluster/processes/index.ts";

test.each([
  [[], ["m0"]],
  [
    [true, false],
    ["m0", "m1"],
  ],
  [[false, false], []],
  [[true, false, false, false], []],
])("with the links %j, the connected majority is %j", (links, expected) => {
  const member = {
    id: 0,
    peers: { views: () => links.map((up, i) => ({ id: i + 1, up })) },
    state: { members: { get: (id: number) => ({ name: `m${id}` }) } },
  };
  expect(connectedMajority(member as never)).toEqual(expected);
});
