// Labels each Database with its size. Bug: after a conflict it takes the new resourceVersion, and sends its old copy again.
import { call, isFixed } from "./kit.mjs";
import { DATABASES, operate } from "./kit-operator.mjs";

await operate(async (database) => {
  const { metadata, spec } = database;
  if (metadata.labels?.size === spec.size) return;
  const path = `${DATABASES}/${metadata.name}`;
  metadata.labels = { ...metadata.labels, size: spec.size };
  await call("PUT", path, database).catch(async (error) => {
    if (isFixed || error.code !== 409) throw error;
    metadata.resourceVersion = (await call("GET", path)).metadata.resourceVersion;
    await call("PUT", path, database);
  });
});
