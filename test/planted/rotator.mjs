// Draws a password once for each Database. Bug: it takes a failed read for "not there", and replaces the password that is in use.
import { randomBytes } from "node:crypto";
import { call, isFixed, SECRETS } from "./kit.mjs";
import { operate, secretOf, setStatus } from "./kit-operator.mjs";

await operate(async (database) => {
  const path = `${SECRETS}/${database.metadata.name}`;
  const existing = await call("GET", path).catch((error) => (isFixed ? Promise.reject(error) : undefined));
  if (existing === undefined) {
    const secret = secretOf(database, "", randomBytes(12).toString("hex"));
    if (!(await call("PATCH", path, secret))) await call("POST", SECRETS, secret);
  }
  await setStatus(database, { size: database.spec.size });
});
