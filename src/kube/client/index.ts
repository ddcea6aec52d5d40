export { type ApiObject, type Meta, type Resource, resource, type Sendable, type TypedResource } from "../api/index.ts";
export { type Status, StatusError, type StatusReason } from "../meta/index.ts";
export type { ApplyOptions } from "./apply.ts";
export { Backoff } from "./backoff.ts";
export { componentTransport } from "./component.ts";
export { pickContext } from "./context.ts";
export {
  type CustomObject,
  defineResource,
  definitionOf,
  type ObservedStatus,
  type ResourceDefinition,
  type SchemaDefinition,
} from "./define-resource.ts";
export { type ElectionOptions, type Lease, LeaseElection, releasedLease } from "./election.ts";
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
} from "./errors.ts";
export { DIFFERENCE_REASON } from "./events/correlator.ts";
export {
  CoreEventRecorder,
  type EventRecorder,
  type GroupEventRecorder,
  type RecorderOptions,
  SeriesEventRecorder,
} from "./events/recorder.ts";
export { type ObjectReference, referenceTo } from "./events/types.ts";
export { InformerFactory, type InformerFactoryOptions, type InformerScope } from "./factory.ts";
export { findCluster } from "./find-cluster.ts";
export { http1Transport } from "./http1.ts";
export { type HttpsOptions, httpsTransport } from "./https.ts";
export { byControllerUid, byOwnerUid, Indexer, type IndexFunction } from "./indexer.ts";
export { type Handlers, Informer, type InformerOptions, type Lister, type SyncOptions } from "./informer.ts";
export type { StandardJsonSchema } from "./json-schema.ts";
export { fromKubeconfig, inClusterConfig, readKubeconfig, readUsers } from "./kubeconfig.ts";
export { KubeconfigError } from "./kubeconfig-error.ts";
export { LEASE_MS, RENEW_DEADLINE_MS, RETRY_PERIOD_MS } from "./limits.ts";
export { ClientMetrics, LoopMetrics, type QueueMeter } from "./loop-metrics.ts";
export {
  type LoopbackHandle,
  type LoopbackRequest,
  type LoopbackResponse,
  type LoopbackUser,
  loopbackTransport,
  loopbackUser,
  serviceAccountUser,
} from "./loopback.ts";
export { controllerOf, deepFreeze, keyOf, type ObjectToSend, splitKey } from "./objects.ts";
export { changeOnce, createOnce, deleteByName, outcomeOf, retryOnUnknownOutcome } from "./outcome.ts";
export { findReady } from "./readiness.ts";
export { Reflector, type ReflectorOptions, type ReflectorStore } from "./reflector.ts";
export {
  type DeleteOptions,
  type ListOf,
  type ListOptions,
  type PatchOptions,
  ResourceClient,
  type Selection,
  type WatchOptions,
  type WriteOptions,
} from "./resource-client.ts";
export { FENCE_HEADER, type Fence, type Query, RestClient, type RestClientOptions, type RestRequest } from "./rest.ts";
export { ApiServers, serversOf } from "./servers.ts";
export { microTimeText, msOf, timeText } from "./times.ts";
export { ClientClosed, NotSentError, type Transport, TransportError, type TransportRequest, type TransportResponse } from "./transport.ts";
export type { Input, Manifest, TypedResourceClient } from "./typed.ts";
export type { WatchEvent } from "./watch.ts";
export { runWorkers, WorkQueue, type WorkQueueOptions } from "./work-queue.ts";
