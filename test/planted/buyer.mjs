// Buys a machine, here a file, for each Database. Bug: the purchase has no idempotency key, and only the status remembers it.
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { isFixed, untilDone } from "./kit.mjs";
import { operate, setStatus } from "./kit-operator.mjs";

await operate(async (database) => {
  if (database.status?.machine !== undefined) return;
  const machine = isFixed ? database.metadata.uid : randomUUID();
  writeFileSync(`${process.env.TRIMAST_TRY_DIR}/machines/${machine}`, "");
  await untilDone(() => setStatus(database, { machine }));
});
