export { type ApiObject, type Meta, type Resource, resource, type Sendable, type TypedResource } from "../api/index.js";
export { type Status, StatusError, type StatusReason } from "../meta/index.js";
export type { ApplyOptions } from "./apply.js";
export { Backoff } from "./backoff.js";
export { componentTransport } from "./component.js";
export { type CustomObject, defineResource, definitionOf, type ResourceDefinition } from "./define-resource.js";
export { type ElectionOptions, type Lease, LeaseElection, releasedLease } from "./election.js";
export {
  isAlreadyExists,
  isConflict,
  isExpired,
  isForbidden,
  isInvalid,
  isNamespaceTerminating,
  isNotFound,
  isTooManyRequests,
  reasonOf,
} from "./errors.js";
export { DIFFERENCE_REASON } from "./events/correlator.js";
export {
  CoreEventRecorder,
  type EventRecorder,
  type GroupEventRecorder,
  type RecorderOptions,
  SeriesEventRecorder,
} from "./events/recorder.js";
export { type ObjectReference, referenceTo } from "./events/types.js";
export { InformerFactory, type InformerFactoryOptions, type InformerScope } from "./factory.js";
export { findCluster } from "./find-cluster.js";
export { http1Transport } from "./http1.js";
export { type HttpsOptions, httpsTransport } from "./https.js";
export { byControllerUid, byOwnerUid, Indexer, type IndexFunction } from "./indexer.js";
export { type Handlers, Informer, type InformerOptions, type Lister } from "./informer.js";
export { fromKubeconfig, inClusterConfig, readKubeconfig, readUsers } from "./kubeconfig.js";
export { KubeconfigError } from "./kubeconfig-error.js";
export { ClientMetrics, LoopMetrics, type QueueMeter } from "./loop-metrics.js";
export {
  type LoopbackHandle,
  type LoopbackRequest,
  type LoopbackResponse,
  type LoopbackUser,
  loopbackTransport,
  loopbackUser,
  serviceAccountUser,
} from "./loopback.js";
export { controllerOf, deepFreeze, keyOf, type ObjectToSend, splitKey } from "./objects.js";
export { changeOnce, createOnce, deleteByName, outcomeOf, retryOnUnknownOutcome } from "./outcome.js";
export { findReady } from "./readiness.js";
export { Reflector, type ReflectorOptions, type ReflectorStore } from "./reflector.js";
export {
  type DeleteOptions,
  type ListOf,
  type ListOptions,
  type PatchOptions,
  ResourceClient,
  type Selection,
  type WatchOptions,
  type WriteOptions,
} from "./resource-client.js";
export { FENCE_HEADER, type Fence, type Query, RestClient, type RestClientOptions, type RestRequest } from "./rest.js";
export { ApiServers, serversOf } from "./servers.js";
export { microTimeText, msOf, timeText } from "./times.js";
export { NotSentError, type Transport, TransportError, type TransportRequest, type TransportResponse } from "./transport.js";
export type { Input, Manifest, TypedResourceClient } from "./typed.js";
export type { WatchEvent } from "./watch.js";
export { runWorkers, WorkQueue, type WorkQueueOptions } from "./work-queue.js";
