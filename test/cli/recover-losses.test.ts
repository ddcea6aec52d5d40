import { expect, test } from "vitest";
import { describeKeptWrites, describeLosses } from "../../src/cli/machines/recover.ts";

test.each([
  [90, /^all writes after revision 90 are lost; /, /^with all writes up to revision 90; /],
  [87, /those after revision 87 may be/, /^with all writes up to revision 87\. .* unconfirmed writes until revision 90/],
  [undefined, /earlier ones may be: it is unknown/, /^with the backup's data at revision 90\. It is unknown/],
])("recover claims no more than is known of a backup at revision 90 that is committed up to %s", (committedRevision, prompt, result) => {
  const backup = { revision: 90, committedRevision, savedAt: undefined, hasOtherKeys: false };
  expect(describeLosses({ name: "a", droppedMasters: [], revisionBump: 1, backup })[1]).toMatch(prompt);
  const replaced = {
    kind: "dataReplaced",
    name: "a",
    clusterId: "1",
    highestKnownRevision: 90,
    newRevision: 91,
    oldDataDir: undefined,
  } as const;
  expect(describeKeptWrites({ ...replaced, committedRevision, keptRevision: 90 })).toMatch(result);
});
