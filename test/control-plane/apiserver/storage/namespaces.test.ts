import { expect, onTestFinished, test } from "vitest";
import { type CachedObject, Cacher, matchLabel, ObjectStore } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { INDEXED_OBJECTS_MIN, INDEXES_MAX } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { openInMemory } from "../../../../src/master/memory/index.ts";

const ALL = "/registry/configmaps/";

test("selectors of one namespace read no object of another, and push out no index of the whole resource", async () => {
  const [member, clock] = [await openInMemory(), createNodeClock()];
  const store = new ObjectStore(member.api, clock);
  const cacher = new Cacher(store, clock, SILENT);
  onTestFinished(() => {
    cacher.stop();
    return member.stop();
  });
  const create = (namespace: string, name: string) =>
    store.create(`${ALL}${namespace}/${name}`, utf8(`${JSON.stringify({ metadata: { name, labels: { name } } })} `));
  for (const namespace of ["own", "own-not"])
    await Promise.all(Array.from({ length: INDEXED_OBJECTS_MIN }, (_, i) => create(namespace, `n${i}`)));
  await cacher.start();
  const term = matchLabel("name", "new");
  await cacher.indexing(ALL, term);

  const [own, namespacesRead, changed] = [`${ALL}own/`, new Set(), new Set()];
  const read = (object: CachedObject) => namespacesRead.add(object.key.split("/")[3]) && term.field.read(object);
  const terms = Array.from({ length: INDEXES_MAX + 1 }, (_, i) => ({ ...term, field: { id: `label ${i}`, read } }));
  for (const one of terms) {
    await cacher.indexing(own, one);
    cacher.subscribe(own, { change: ({ key }) => changed.add(key), broken: () => {} }, one);
  }
  for (const namespace of ["own", "own-not"]) await create(namespace, "new");
  await cacher.current();
  expect([[...namespacesRead], [...changed]]).toEqual([["own"], [`${own}new`]]);
  expect([cacher.now(own, own, terms.at(-1)).count, cacher.now(ALL, ALL, term).count]).toEqual([1, 2]);
});
