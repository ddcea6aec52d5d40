import type { CloudProvider, Instance, Route } from "../../../src/control-plane/cloud/types.ts";
import type { LoadBalancerIngress, Node, Service } from "../../../src/kube/api/index.ts";

/** A cloud as a vendor's would be: its machines, balancers and routes are somewhere else and go on without these loops. */
export class MemoryCloud implements CloudProvider {
  readonly machines = new Map<string, Instance>();
  /** Names of the nodes behind each balancer. */
  readonly balancing = new Map<string, readonly string[]>();
  readonly routed: Route[] = [];
  /** What the cloud answers instead of doing it. */
  refusal: Error | undefined;
  /** Calls that made or changed a balancer. */
  ensured = 0;

  owns(node: Node): boolean {
    return node.metadata.labels?.["cloud"] === "memory";
  }
  readonly instances = {
    find: async ({ metadata: { name } }: Node): Promise<Instance> => this.machines.get(name) ?? { kind: "gone" },
  };
  readonly balancers = {
    outliveProcess: true,
    canServe: () => true,
    ensure: async ({ metadata }: Service, nodes: readonly Node[]): Promise<readonly LoadBalancerIngress[]> => {
      if (this.refusal !== undefined) throw this.refusal;
      this.ensured++;
      this.balancing.set(metadata.name, namesOf(nodes));
      return [{ hostname: `${metadata.name}.cloud.example` }];
    },
    update: async ({ metadata }: Service, nodes: readonly Node[]): Promise<void> => {
      if (this.refusal !== undefined) throw this.refusal;
      this.balancing.set(metadata.name, namesOf(nodes));
    },
    remove: async ({ metadata }: Service): Promise<void> => {
      if (this.refusal !== undefined) throw this.refusal;
      this.balancing.delete(metadata.name);
    },
  };
  readonly routes = {
    list: async (): Promise<readonly Route[]> => [...this.routed],
    create: async (route: Route): Promise<void> => {
      if (this.refusal !== undefined) throw this.refusal;
      this.routed.push(route);
    },
    delete: async (route: Route): Promise<void> => {
      this.routed.splice(this.routed.indexOf(route), 1);
    },
  };
}
const namesOf = (nodes: readonly Node[]): readonly string[] => nodes.map(({ metadata }) => metadata.name).sort();
