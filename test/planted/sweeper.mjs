// Publishes each Database in another namespace, where it can own nothing. Bug: it has no finalizer, and cleans up only what it saw go.
import { call, isFixed } from "./kit.mjs";
import { apply, DATABASES, operate } from "./kit-operator.mjs";

const PUBLISHED = "/api/v1/namespaces/kube-public/configmaps";
const FINALIZER = "example.com/unpublish";

async function unpublish(name) {
  const entry = await call("GET", `${PUBLISHED}/${name}`);
  if (entry !== undefined) await call("DELETE", `${PUBLISHED}/${name}`);
}

async function reconcile({ metadata: { name, resourceVersion, deletionTimestamp, finalizers = [] }, spec }) {
  const setFinalizers = (list) => call("PATCH", `${DATABASES}/${name}`, { metadata: { resourceVersion, finalizers: list } });
  if (deletionTimestamp !== undefined) {
    await unpublish(name);
    if (finalizers.includes(FINALIZER)) await setFinalizers(finalizers.filter((other) => other !== FINALIZER));
    return;
  }
  if (isFixed && !finalizers.includes(FINALIZER) && !(await setFinalizers([...finalizers, FINALIZER]))) return;
  await apply(PUBLISHED, { metadata: { name }, data: { size: spec.size } });
}

await operate(reconcile, isFixed ? {} : { gone: unpublish });
