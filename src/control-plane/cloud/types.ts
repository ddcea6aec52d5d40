import type { LoadBalancerIngress, Node, NodeAddress, Service } from "../../kube/api/index.ts";

/** What a cluster's machines, networks and balancers come from. A part that a provider lacks has no loop. */
export interface CloudProvider {
  /** Nodes of other providers, and of none, are left alone by all loops. */
  owns(node: Node): boolean;
  readonly instances?: Instances;
  readonly balancers?: Balancers;
  readonly routes?: Routes;
}

/** The machines behind nodes. */
export interface Instances {
  find(node: Node): Promise<Instance>;
}
export type Instance =
  | { readonly kind: "running"; readonly facts: InstanceFacts }
  /** It may be started again: its node is kept, without new pods. */
  | { readonly kind: "stopped"; readonly facts: InstanceFacts }
  /** Its node is deleted when it is not ready. */
  | { readonly kind: "gone" };
export interface InstanceFacts {
  /** PROVIDER://INSTANCE. A node keeps the first that it gets. */
  readonly providerId: string;
  readonly type?: string;
  readonly zone?: string;
  readonly region?: string;
  /** None: those that the node reports stay. */
  readonly addresses: readonly NodeAddress[];
}

/** What brings clients from outside to services of the type LoadBalancer. */
export interface Balancers {
  /**
   * A balancer that outlives this process could be forgotten with its service: a finalizer keeps the service until the balancer is removed.
   * One that does not is gone when `ensure` rejects.
   */
  readonly outliveProcess: boolean;
  /** False: the service is left to others. */
  canServe(service: Service): boolean;
  /** Makes the balancer, or changes it. Rejects with `RetryLater` when a fixed pause suits it better than a growing one. */
  ensure(service: Service, nodes: readonly Node[]): Promise<readonly LoadBalancerIngress[]>;
  /** Absent: balancers do not depend on nodes. */
  readonly update?: (service: Service, nodes: readonly Node[]) => Promise<void>;
  /** Also of a service that never had one. */
  remove(service: Service): Promise<void>;
}

/** Ways to the pods of each node, where the network between machines has to be told of them. */
export interface Routes {
  /** Those that were created for this cluster. */
  list(): Promise<readonly Route[]>;
  create(route: Route): Promise<void>;
  delete(route: Route): Promise<void>;
}
export interface Route {
  readonly node: string;
  /** Range of the node's pods. */
  readonly range: string;
  readonly addresses: readonly NodeAddress[];
}

export class RetryLater extends Error {
  override readonly name = "RetryLater";
  readonly afterMs: number;
  constructor(message: string, afterMs: number) {
    super(message);
    this.afterMs = afterMs;
  }
}
