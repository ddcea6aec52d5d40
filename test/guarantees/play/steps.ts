// The manifests and steps that stories share.
import type { Kind } from "../checker/history.ts";
import { isActive, isReady } from "../checker/objects.ts";
import { type Machines, RESERVED } from "./machines.ts";
import type { Manifest, User } from "./user.ts";

export type Story = (user: User, machines: Machines) => Promise<void>;
export type Step = () => Promise<unknown>;
export const APP = "app";
export const FIRST_IMAGE = "app:1";
const PAUSES_MS = [0, 100, 500, 1_500, 3_000];

export interface PodOptions {
  readonly spec?: object;
  readonly container?: object;
  readonly tolerations?: readonly object[];
}
export const selectorOf = (app: string) => ({ matchLabels: { app } });
export const templateOf = ({ scope }: User, app: string, { spec, container, tolerations = [] }: PodOptions = {}) => ({
  metadata: { labels: { app } },
  spec: {
    automountServiceAccountToken: false,
    nodeSelector: { [RESERVED]: scope },
    tolerations: [{ key: RESERVED, operator: "Exists" }, ...tolerations],
    containers: [{ name: "c", image: FIRST_IMAGE, ...container }],
    ...spec,
  },
});
export const workloadOf = (user: User, app: string, spec: object, pods: PodOptions = {}): Manifest => ({
  metadata: { labels: { app } },
  spec: { selector: selectorOf(app), template: templateOf(user, app, pods), ...spec },
});
export const requesting = (cpu: string): PodOptions => ({ container: { resources: { requests: { cpu } } } });

const STORAGE = { storage: "1Gi" };
export const claimOf = ({ scope }: User) => ({
  spec: { storageClassName: scope, accessModes: ["ReadWriteOnce"], resources: { requests: STORAGE } },
});
export function addVolumes(user: User, names: readonly (string | number)[]): Promise<unknown> {
  const spec = { storageClassName: user.scope, accessModes: ["ReadWriteOnce"], capacity: STORAGE, hostPath: { path: "/unused" } };
  return Promise.all(names.map((name) => user.create("PersistentVolume", `${user.scope}.volume-${name}`, { spec })));
}
export const numbers = (count: number): readonly number[] => Array.from({ length: count }, (_, i) => i);

/** Takes `count` random steps with random pauses, so that a step often meets the work of the previous one. */
export async function wander(user: User, count: number, steps: readonly Step[]): Promise<void> {
  for (const _ of numbers(count)) {
    await user.sleep(user.pick(PAUSES_MS));
    await user.pick(steps)();
  }
  await user.sleep(user.pick(PAUSES_MS));
}

/** Deletes a pod, lets one fail, or takes its readiness away. */
export async function harm(user: User, machines: Machines): Promise<void> {
  const how = user.pick(["delete", "failing", "unready"]);
  const pod = user.anyOf(user.all("Pod").filter((each) => isActive(each) && isReady(each)));
  if (pod === undefined || how === "delete") return user.delete(pod);
  const { uid } = pod.metadata;
  machines[how].add(uid);
  await user.until("the pod is harmed", () => !user.all("Pod").some((each) => each.metadata.uid === uid && isReady(each)));
}
export function heal(user: User, machines: Machines): Promise<void> {
  machines.unready.clear();
  return user.settle();
}

/** Returns the steps that edit the workload named `APP`. */
export function editsOf(user: User, machines: Machines, kind: Kind) {
  const images = [FIRST_IMAGE];
  const edit = (spec: object) => user.patch(kind, APP, { spec });
  const rollTo = (image: string) => {
    images.push(image);
    return edit({ template: { spec: { containers: [{ name: "c", image }] } } });
  };
  const roll = () => {
    const image = `app:${images.length + 1}`;
    if (user.pick([true, false, false, false])) machines.unready.add(image);
    return rollTo(image);
  };
  return { edit, roll, undo: () => rollTo(images.at(-2) ?? FIRST_IMAGE), harm: () => harm(user, machines) };
}
