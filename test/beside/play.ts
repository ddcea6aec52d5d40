import { type ApiObject, isNotFound, type ResourceClient, timeText } from "../../src/kube/client/index.ts";
import { StatusError } from "../../src/kube/meta/index.ts";
import { RESOURCES } from "../../src/testing/cluster/index.ts";
import { type Look, Looker } from "./facts.ts";
import { storeMetrics } from "./metrics.ts";
import { Observer } from "./observer.ts";
import type { Plane } from "./plane.ts";
import { resourceOf, type Scenario, type Step, type Target } from "./scenario.ts";

const MINUTE_MS = 60_000;
/** A timer may end a little before its time: what follows would carry the second before. */
const EARLY_MS = 5;
const READY_TRIES_MAX = 100;
const LOOK_MS = 100;
const QUIET_MS = 1_500;
const QUIET_MS_MAX = 20_000;

export type Plays = ReadonlyMap<Scenario, readonly Look[]>;
/** Plays all, so many `together`, on one control plane. */
export async function playAll(start: () => Promise<Plane>, scenarios: readonly Scenario[], together: number): Promise<Plays> {
  const plane = await start();
  try {
    await storeMetrics(plane.client, plane.pause);
    const observer = await Observer.start(
      plane,
      scenarios.flatMap(({ look }) => look),
    );
    const plays = new Map<Scenario, readonly Look[]>();
    const waiting = [...scenarios];
    const work = async (): Promise<void> => {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) plays.set(next, await play(plane, observer, next));
    };
    await Promise.all(Array.from({ length: together }, work));
    await observer.stop();
    return plays;
  } finally {
    await plane.stop();
  }
}

/** A step names an object that this control plane does not have. */
class Missing extends Error {}

/** Plays one scenario, and returns what each step led to. */
async function play(plane: Plane, observer: Observer, scenario: Scenario): Promise<readonly Look[]> {
  await makeNamespace(plane, scenario.namespace);
  const looker = new Looker(observer, scenario);
  const looks: Look[] = [];
  for (const step of scenario.steps) {
    // Times of the API have whole seconds: each step begins with one.
    await pauseTo(plane, step.kind === "minute" ? MINUTE_MS : 1_000);
    looker.begin(plane.client.clock.wallMs());
    const refused = await act(plane, observer, scenario.namespace, step).then(() => undefined, refusalOf);
    await plane.pause(step.forMs);
    await quiet(plane, observer, scenario.namespace);
    looks.push(looker.look(refused));
  }
  return looks;
}
async function pauseTo(plane: Plane, unitMs: number): Promise<void> {
  const leftMs = unitMs - (plane.client.clock.wallMs() % unitMs);
  await plane.pause((leftMs % unitMs) + EARLY_MS);
}
/** A busy machine takes longer: a look in the middle of a change would depend on that. */
async function quiet({ client: { clock }, pause }: Plane, observer: Observer, namespace: string): Promise<void> {
  for (let waitedMs = 0; waitedMs < QUIET_MS_MAX; waitedMs += LOOK_MS) {
    if (clock.monotonicMs() - observer.changedMs(namespace) >= QUIET_MS) return;
    await pause(LOOK_MS);
  }
}
/** A step may be refused on both sides, in the same words. */
function refusalOf(error: unknown): string {
  if (error instanceof StatusError || error instanceof Missing) return error.message;
  throw error;
}
/** A namespace is of use when it has its service account. */
async function makeNamespace(plane: Plane, name: string): Promise<void> {
  await plane.client.resource(RESOURCES.namespaces).create({ metadata: { name } });
  for (let tries = 0; tries < READY_TRIES_MAX; tries++) {
    const { items } = await plane.client.resource(RESOURCES.serviceAccounts, name).list();
    if (items.length > 0) return;
    await plane.pause(LOOK_MS);
  }
  throw new Error(`${name} has no service account`);
}

async function act(plane: Plane, observer: Observer, namespace: string, step: Step): Promise<void> {
  const at = (kind: string, within = namespace): ResourceClient<ApiObject> => {
    const resource = resourceOf(kind);
    return plane.client.resource(resource, resource.namespaced ? within : "");
  };
  const nowMs = plane.client.clock.wallMs();
  const namesOf = ({ kind, name }: Target): readonly string[] => {
    if (!name.endsWith("*")) return [name];
    const names = observer.objects(kind, namespace).map((object) => object.metadata.name);
    return names.filter((other) => other.startsWith(name.slice(0, -1))).sort();
  };
  const each = async (target: Target, work: (client: ResourceClient<ApiObject>, name: string) => Promise<unknown>): Promise<void> => {
    const names = namesOf(target);
    if (names.length === 0) throw new Missing(`no ${target.kind}/${target.name}`);
    await Promise.all(names.map((name) => work(at(target.kind), name)));
  };
  switch (step.kind) {
    case "create":
      for (const object of withTimes(withUids(step.objects, observer, namespace), nowMs))
        await at(object.kind, object.metadata?.namespace).create(object);
      return;
    case "patch":
      for (const [target, change] of withUids(step.changes, observer, namespace))
        await each(target, (client, name) => client.patch(name, "merge", change));
      return;
    case "status":
      for (const [target, status] of step.changes) {
        // Whether a request is granted has a place of its own.
        const subresource = target.kind === "CertificateSigningRequest" ? "approval" : "status";
        await each(target, (client, name) => client.patch(name, "strategic", { status }, { subresource }));
      }
      return;
    case "exit": {
      const now = timeText(plane.client.clock.wallMs());
      for (const [target, code] of step.changes)
        await each(target, (client, name) =>
          client.patch(name, "strategic", { status: ended(Number(code), now) }, { subresource: "status" }),
        );
      return;
    }
    case "evict":
      for (const target of step.targets)
        await each(target, (client, name) => client.subresource("POST", name, "eviction", { ...EVICTION, metadata: { name, namespace } }));
      return;
    case "delete":
      for (const target of step.targets)
        await each(target, (client, name) => client.delete(name, { propagationPolicy: step.propagation }).catch(unlessGone));
      return;
    default:
      return;
  }
}
const EVICTION = { apiVersion: "policy/v1", kind: "Eviction" };
/** "uid of Kind/name" stands for the uid that this control plane gave. */
const withUids = <T>(objects: T, observer: Observer, namespace: string): T =>
  JSON.parse(
    JSON.stringify(objects).replaceAll(/uid of (\w+)\/([\w.-]+)/g, (text, kind: string, name: string) => {
      const found = observer.objects(kind, namespace).find((object) => object.metadata.name === name);
      return found?.metadata.uid ?? text;
    }),
  );
const withTimes = <T>(objects: T, nowMs: number): T =>
  JSON.parse(
    JSON.stringify(objects).replaceAll(/"now([+-]\d+)s"/g, (_, seconds: string) => `"${timeText(nowMs + Number(seconds) * 1_000)}"`),
  );
const unlessGone = (error: unknown): void => {
  if (!isNotFound(error)) throw error;
};

/** A pod's status as its kubelet writes it when the only container, "c", has ended. */
function ended(exitCode: number, now: string): object {
  const reason = exitCode === 0 ? "Completed" : "Error";
  const condition = (type: string) => ({
    type,
    status: "False",
    reason: exitCode === 0 ? "PodCompleted" : "PodFailed",
    lastTransitionTime: now,
  });
  return {
    phase: exitCode === 0 ? "Succeeded" : "Failed",
    conditions: [condition("Ready"), condition("ContainersReady")],
    containerStatuses: [
      {
        name: "c",
        image: "i",
        imageID: "",
        ready: false,
        restartCount: 0,
        state: { terminated: { exitCode, reason, startedAt: now, finishedAt: now } },
      },
    ],
  };
}
