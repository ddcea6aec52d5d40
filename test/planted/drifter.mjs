// Keeps a ConfigMap for each Database, and watches it. Bug: it skips a generation that it has applied, so a damaged ConfigMap stays so.
import { CONFIG_MAPS, isFixed } from "./kit.mjs";
import { apply, childMetadata, operate, setStatus } from "./kit-operator.mjs";

async function reconcile(database) {
  const { generation } = database.metadata;
  if (!isFixed && database.status?.observedGeneration === generation) return;
  await apply(CONFIG_MAPS, { metadata: childMetadata(database), data: { size: database.spec.size } });
  await setStatus(database, { observedGeneration: generation });
}

await operate(reconcile, { owns: [CONFIG_MAPS] });
