// What a framework gives an operator of the custom resource Database: a work queue, owned objects and a status.
import { call, follow, SECRETS, untilDone } from "./kit.mjs";

export const DATABASES = "/apis/example.com/v1/namespaces/default/databases";

/**
 * Reconciles one Database at a time, freshly read, whenever it or one of its objects below the paths `owns` changes.
 * `gone` gets the name of one that this process has seen and that no longer exists. Other options go to `follow`.
 */
export function operate(reconcile, { owns = [], gone = () => {}, ...options } = {}) {
  const [seen, queued] = [new Set(), new Set()];
  let queue = Promise.resolve();
  const work = async (name) => {
    queued.delete(name);
    const database = await call("GET", `${DATABASES}/${name}`);
    await (database === undefined ? gone(name) : reconcile(database));
  };
  const enqueue = (name) => {
    if (name === undefined || queued.has(name)) return;
    seen.add(name);
    queued.add(name);
    queue = queue.then(() => untilDone(() => work(name)));
  };
  const watch = (path, nameOf) =>
    follow(path, "", {
      listed: (items) => [...seen, ...items.map(nameOf)].forEach(enqueue),
      changed: (_type, item) => enqueue(nameOf(item)),
      ...options,
    });
  const ownerOf = ({ metadata }) => metadata.ownerReferences?.find(({ kind }) => kind === "Database")?.name;
  return Promise.all([watch(DATABASES, ({ metadata }) => metadata.name), ...owns.map((path) => watch(path, ownerOf))]);
}

export const childMetadata = ({ apiVersion, kind, metadata: { name, uid } }, suffix = "") => ({
  name: `${name}${suffix}`,
  ownerReferences: [{ apiVersion, kind, name, uid, controller: true }],
});

const contains = (actual, desired) =>
  typeof desired === "object" ? Object.entries(desired).every(([key, value]) => contains(actual?.[key], value)) : actual === desired;

export const getOrCreate = async (path, object) => (await call("GET", `${path}/${object.metadata.name}`)) ?? call("POST", path, object);

/** Creates the object, or sets its fields and keeps all others. */
export async function apply(path, object) {
  const existing = await getOrCreate(path, object);
  if (!contains(existing, object)) await call("PATCH", `${path}/${object.metadata.name}`, object);
}

export async function setStatus(database, status) {
  if (!contains(database.status, status)) await call("PATCH", `${DATABASES}/${database.metadata.name}/status`, { status });
}

export const secretOf = (database, suffix, text) => ({ metadata: childMetadata(database, suffix), data: { text: btoa(text) } });
export const applySecret = (database, suffix, text) => apply(SECRETS, secretOf(database, suffix, text));
