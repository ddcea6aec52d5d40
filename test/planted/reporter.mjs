// Reports which generation it has applied. Bug: it drops a failed update of the status, which then stays a generation behind.
import { isFixed } from "./kit.mjs";
import { applySecret, operate, setStatus } from "./kit-operator.mjs";

await operate(async (database) => {
  await applySecret(database, "", database.spec.size);
  await setStatus(database, { observedGeneration: database.metadata.generation }).catch((error) => {
    // A missing status would show without any look at generations, so the first one is repeated.
    if (isFixed || database.status === undefined) throw error;
    console.error(error.message);
  });
});
