import type { ContainerExtendedResourceRequest, DeviceClass, DeviceRequest, Pod, ResourceClaim } from "../../../kube/api/index.ts";
import { asInt64, parseQuantity } from "../../../kube/meta/index.ts";
import type { ExtendedRequests, NodeInfo, PodInfo } from "../cycle/index.ts";

/** Marks the claim that the scheduler makes for a pod's extended resources. */
export const EXTENDED_CLAIM = "resource.kubernetes.io/extended-resource-claim";
/** Each DeviceClass can be asked for as an extended resource of this name, followed by the class's. */
const OF_CLASS = "deviceclass.resource.kubernetes.io/";

/** The DeviceClass that stands for an extended resource; of several the newest. */
export function classFor(resource: string, classes: readonly DeviceClass[]): DeviceClass | undefined {
  if (resource.startsWith(OF_CLASS)) return classes.find(({ metadata }) => metadata.name === resource.slice(OF_CLASS.length));
  const age = ({ metadata: { creationTimestamp, name } }: DeviceClass) => ({ since: Date.parse(creationTimestamp ?? "") || 0, name });
  return classes
    .filter(({ spec }) => spec.extendedResourceName === resource)
    .reduce<DeviceClass | undefined>((best, next) => {
      if (best === undefined) return next;
      const [a, b] = [age(best), age(next)];
      return b.since > a.since || (b.since === a.since && b.name < a.name) ? next : best;
    }, undefined);
}
/** Extended resources of a pod that a node has only through DeviceClasses. A device plugin there goes first. */
export const throughClasses = (
  { requests }: PodInfo,
  { allocatable }: NodeInfo,
  isDevice: (resource: string) => boolean,
): readonly string[] =>
  [...requests.actual.others]
    .filter(([name, amount]) => amount > 0 && (allocatable.others.get(name) ?? 0) === 0 && isDevice(name))
    .map(([name]) => name)
    .sort();

/** One that an earlier cycle made for the pod. */
export const madeBefore = ({ uid }: PodInfo, claims: readonly ResourceClaim[]): ResourceClaim | undefined =>
  claims.find(
    ({ metadata }) =>
      metadata.annotations?.[EXTENDED_CLAIM] === "true" &&
      (metadata.ownerReferences ?? []).some((owner) => owner.controller === true && owner.uid === uid),
  );

interface Container {
  readonly name: string;
  readonly amounts: Readonly<Record<string, string>>;
  /** An init container that ends: those after it can use its devices. */
  readonly isShort: boolean;
}
interface Part {
  readonly name: string;
  readonly count: number;
}
/**
 * The requests of the claim for these resources, and which containers use them. Init containers that end use devices of later containers,
 * and together one more request for what these have not.
 */
export function extendedRequests(pod: PodInfo, resources: readonly string[], classOf: (resource: string) => string): ExtendedRequests {
  const { spec } = pod.object as unknown as Pod;
  const inits = (spec.initContainers ?? []).map((one) => ({ one, isShort: one.restartPolicy !== "Always" }));
  const containers = [...inits, ...spec.containers.map((one) => ({ one, isShort: false }))].map(
    ({ one, isShort }): Container => ({ name: one.name, amounts: one.resources?.requests ?? {}, isShort }),
  );
  const each = resources.map((resource) => requestsFor(resource, classOf(resource), containers));
  const requests = each.flatMap((one) => one.requests);
  return { requests: requests.sort((a, b) => (a.name < b.name ? -1 : 1)), mappings: each.flatMap((one) => one.mappings) };
}
function requestsFor(resource: string, deviceClassName: string, containers: readonly Container[]): ExtendedRequests {
  const mapping = (container: Container, { name }: Part): ContainerExtendedResourceRequest => ({
    containerName: container.name,
    resourceName: resource,
    requestName: name,
  });
  const own = containers.map((container, i) => (container.isShort ? undefined : partOf(resource, container, i, 0)));
  const long = containers.flatMap((container, i) => (own[i] === undefined ? [] : [mapping(container, own[i])]));
  const short = containers.flatMap((container, i) => (container.isShort ? [shortUse(resource, container, i, own.slice(i))] : []));
  const extra = short
    .flatMap(({ more }) => more ?? [])
    .reduce<Part | undefined>((most, next) => (next.count > (most?.count ?? 0) ? next : most), undefined);
  const shortMappings = short.flatMap(({ container, shared, more }) => [
    ...shared.map((part) => mapping(container, part)),
    ...(more === undefined || extra === undefined ? [] : [mapping(container, extra)]),
  ]);
  const requests = [extra, ...own].flatMap((part): DeviceRequest[] =>
    part === undefined ? [] : [{ name: part.name, exactly: { deviceClassName, allocationMode: "ExactCount", count: part.count } }],
  );
  return { requests, mappings: [...long, ...shortMappings] };
}
/** `shared`: requests of later containers that it uses, until it has enough; `more`: what it lacks then. */
function shortUse(resource: string, container: Container, at: number, later: readonly (Part | undefined)[]) {
  const wanted = countOf(resource, container);
  const shared: Part[] = [];
  let sum = 0;
  for (const part of later) {
    if (part === undefined || sum >= wanted) continue;
    shared.push(part);
    sum += part.count;
  }
  return { container, shared, more: sum >= wanted ? undefined : partOf(resource, container, at, sum) };
}
function countOf(resource: string, { amounts }: Container): number {
  return Number(asInt64(parseQuantity(amounts[resource] ?? "0")) ?? 0n);
}
/** The names tell the container, and the place of the resource among all that it asks for. */
function partOf(resource: string, container: Container, at: number, has: number): Part | undefined {
  const count = countOf(resource, container) - has;
  const place = Object.keys(container.amounts).sort().indexOf(resource);
  return count <= 0 ? undefined : { name: `container-${at}-request-${place}`, count };
}
