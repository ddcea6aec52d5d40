import { expect, test } from "vitest";
import { unitWarnings } from "../../../src/operations/service/index.ts";

test.each([
  ["/usr/bin/node", {}, []],
  ["/opt/.nvm/versions/node/v24.1.0/bin/node", {}, ["fails once that version is removed"]],
  [
    "/snap/node/10245/bin/node",
    { https_proxy: "proxy:3128" },
    ["fails once that version is removed", "does not inherit this shell's proxy"],
  ],
])("a service that %s installs beside %j gets the warnings %j", (node, variables, warnings) =>
  expect(unitWarnings(node, variables)).toEqual(warnings.map((words) => expect.stringContaining(words))),
);
