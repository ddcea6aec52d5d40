import { expect, test } from "vitest";
import { keepRevision } from "../../../src/control-plane/controllers/shared/keep-revision.ts";
import { templateData } from "../../../src/control-plane/controllers/shared/revisions.ts";
import type { ControllerRevision, PodTemplateSpec } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { failure } from "../../../src/kube/meta/index.ts";
import { stored } from "../../kit/stored.ts";
import { time } from "./objects.ts";

const LABEL = "hash";
const template = (image: string): PodTemplateSpec => stored<PodTemplateSpec>({ spec: { containers: [{ name: image }] } });
const owner = (image: string, collisionCount?: number) => ({
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  metadata: { name: "set", namespace: "ns", uid: "u", resourceVersion: "1", creationTimestamp: time(0) },
  spec: { template: template(image) },
  ...(collisionCount === undefined ? {} : { status: { collisionCount } }),
});
const kept = (image: string, revision: number): ControllerRevision =>
  stored<ControllerRevision>({
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata: { name: `set-${image}`, uid: image, resourceVersion: "1", creationTimestamp: time(0), labels: { [LABEL]: image } },
    data: templateData(template(image)),
    revision,
  });
const TAKEN = failure("AlreadyExists", "taken", { code: 409 });

/** `taken`: what the server has under the name already. */
async function keep(
  image: string,
  given: { readonly revisions?: readonly ControllerRevision[]; readonly taken?: object; readonly collisions?: number } = {},
) {
  const wrote: unknown[] = [];
  const revisions = {
    create: async (object: ControllerRevision) => {
      if (given.taken !== undefined) throw TAKEN;
      wrote.push(["create", object.revision]);
      return object;
    },
    update: async (object: ControllerRevision) => {
      wrote.push(["update", object.metadata.name, object.revision]);
      return object;
    },
    get: async () => given.taken,
  };
  const client = { resource: () => revisions } as unknown as RestClient;
  const collided = async (count: number) => void wrote.push(["collided", count]);
  const outcome = await keepRevision(client, owner(image, given.collisions), {
    revisions: given.revisions ?? [],
    hashLabel: LABEL,
    collided,
  }).catch((error: unknown) => error as Error);
  return { wrote, outcome };
}

test("the latest content is written once", async () => {
  const { wrote, outcome } = await keep("b", { revisions: [kept("b", 2), kept("a", 1)] });
  expect(wrote).toEqual([]);
  expect(outcome).toMatchObject({ hash: "b", current: { revision: 2 }, old: [{ revision: 1 }] });
});
test("a new content is a new revision", async () => {
  const { wrote, outcome } = await keep("c", { revisions: [kept("b", 2), kept("a", 1)] });
  expect(wrote).toEqual([["create", 3]]);
  expect(outcome).toMatchObject({ current: { revision: 3 }, old: [{ revision: 1 }, { revision: 2 }] });
});
test("an older content becomes the latest again", async () => {
  const { wrote, outcome } = await keep("a", { revisions: [kept("a", 1), kept("b", 2)] });
  expect(wrote).toEqual([["update", "set-a", 3]]);
  expect(outcome).toMatchObject({ hash: "a", current: { revision: 3 }, old: [{ revision: 2 }] });
});
test("one that is there already, and not yet seen, is taken", async () => {
  const { wrote, outcome } = await keep("a", { taken: kept("a", 7) });
  expect(wrote).toEqual([]);
  expect(outcome).toMatchObject({ current: { revision: 7 } });
});
test("another content under its name is counted, and looked at again", async () => {
  const { wrote, outcome } = await keep("a", { taken: kept("b", 1), collisions: 1 });
  expect(wrote).toEqual([["collided", 2]]);
  expect(outcome).toBe(TAKEN);
});

test("a revision's keys are sorted at every level: clients compare its bytes with their own", () => {
  const data = templateData({ spec: { nodeName: "n", containers: [{ name: "b", image: "a" }] }, metadata: { labels: { b: "1", a: "2" } } });
  expect(JSON.stringify(data)).toBe(
    '{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"a":"2","b":"1"}},"spec":{"containers":[{"image":"a","name":"b"}],"nodeName":"n"}}}}',
  );
});
