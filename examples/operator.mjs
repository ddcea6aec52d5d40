// Gives each namespace with the label "team" a service account that may edit it. See README.md.
import {
  connectCluster,
  createNodeClock,
  createNodeLog,
  createNodeRandom,
  InformerFactory,
  isAlreadyExists,
  RESOURCES,
  runWorkers,
  WorkQueue,
} from "trimast/client";

const isFixed = process.argv.includes("--fixed");
const NAME = "deployer";

const client = await connectCluster();
const common = { client, clock: createNodeClock(), random: createNodeRandom(), log: createNodeLog({}) };

/** Resolves to false if the object was there already. */
function create(resource, namespace, fields = {}) {
  return client
    .resource(resource, namespace)
    .create({ metadata: { name: NAME }, ...fields })
    .then(
      () => true,
      (error) => (isAlreadyExists(error) ? false : Promise.reject(error)),
    );
}

async function reconcile(namespace) {
  const isNew = await create(RESOURCES.serviceAccounts, namespace);
  // The bug: the account does not prove that the binding exists. The operator may have died between the two writes.
  if (!isNew && !isFixed) return;
  await create(RESOURCES.roleBindings, namespace, {
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "edit" },
    subjects: [{ kind: "ServiceAccount", name: NAME, namespace }],
  });
}

const queue = new WorkQueue(common);
const enqueue = ({ metadata }) => metadata.labels?.team !== undefined && queue.add(metadata.name);
const informers = new InformerFactory(common);
informers.of(RESOURCES.namespaces).addHandlers({ add: enqueue, update: (_, namespace) => enqueue(namespace) });
informers.start();
await runWorkers(queue, 1, reconcile, (namespace, error) => console.error(`${namespace}: ${error.message}; trying again`));
