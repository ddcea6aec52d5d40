import { plan as planEndpoints } from "../../../../src/control-plane/controllers/endpoints/plan.ts";
import { type Action, plan as planSlices } from "../../../../src/control-plane/controllers/endpointslice/plan.ts";
import { isMirrored, plan as planMirror } from "../../../../src/control-plane/controllers/endpointslicemirroring/plan.ts";
import type { Draft, EndpointSlice, Endpoints, Node, Pod, Service } from "../../../../src/kube/api/index.ts";
import { stored } from "../../../kit/stored.ts";
import { pod } from "../objects.ts";
import { decisions, words } from "./table.ts";

const serviceOf = (spec: Draft<Service["spec"]>): Service =>
  stored<Service>({
    metadata: { name: "s", namespace: "ns" },
    spec: { selector: { app: "web" }, ports: [{ port: 80, targetPort: 8080 }], ...spec },
  });
const ready = pod("a", { ip: "10.0.0.1" });
const unready = pod("b", { ip: "10.0.0.2", ready: false });
const ending = pod("c", { ip: "10.0.0.3", deleting: true });
const over = pod("d", { ip: "10.0.0.4", phase: "Failed" });

interface Given {
  readonly spec?: Draft<Service["spec"]>;
  readonly pods: readonly Pod[];
}
function subsets({ spec = {}, pods }: Given): string {
  const { subsets: all } = planEndpoints(serviceOf(spec), pods);
  const ips = (list: readonly { readonly ip: string }[] = []): string => list.map(({ ip }) => ip).join(" ");
  return words(
    ...all.flatMap(({ addresses, notReadyAddresses, ports = [] }) => [
      `${ports.map((p) => p.port).join(" ") || "no port"}: ${ips(addresses) || "none"}${notReadyAddresses ? `, not ready ${ips(notReadyAddresses)}` : ""}`,
    ]),
  );
}
decisions("endpoints", subsets, [
  ["syncService", "a pod is ready, another is not", { pods: [ready, unready] }, "8080: 10.0.0.1, not ready 10.0.0.2"],
  ["ShouldPodBeInEndpoints", "pods that end or are over", { pods: [ready, ending, over] }, "8080: 10.0.0.1"],
  ["ShouldPodBeInEndpoints", "a pod without an address", { pods: [pod("a")] }, "nothing"],
  [
    "syncService",
    "addresses are published before pods are ready",
    { spec: { publishNotReadyAddresses: true }, pods: [unready, ending] },
    "8080: 10.0.0.2 10.0.0.3",
  ],
  ["FindPort", "a port by its name in the pod", { spec: { ports: [{ port: 80, targetPort: "main" }] }, pods: [ready] }, "8080: 10.0.0.1"],
  ["FindPort", "the pod has no port of the name", { spec: { ports: [{ port: 80, targetPort: "none" }] }, pods: [ready] }, "nothing"],
  ["syncService", "a headless service without ports", { spec: { clusterIP: "None", ports: [] }, pods: [ready] }, "no port: 10.0.0.1"],
  [
    "RepackSubsets",
    "two ports at the same addresses",
    {
      spec: {
        ports: [
          { name: "a", port: 1 },
          { name: "b", port: 2 },
        ],
      },
      pods: [ready],
    },
    "1 2: 10.0.0.1",
  ],
  ["podToEndpointAddressForService", "the pod has no address of the family", { spec: { ipFamilies: ["IPv6"] }, pods: [ready] }, "nothing"],
]);

interface Sliced extends Given {
  /** Pods whose endpoints a slice has. */
  readonly sliced?: readonly Pod[];
  /** The pods' node is gone. */
  readonly isLost?: boolean;
}
const sliceWords = (action: Action): string => {
  if (action.kind === "delete") return "delete";
  const states = action.endpoints.map(({ addresses, conditions = {} }) =>
    [addresses[0], ...Object.entries(conditions).flatMap(([name, is]) => (is ? [name] : []))].join(" "),
  );
  return `${action.kind} ${states.join(", ") || "empty"}`;
};
function slices({ spec = {}, pods, sliced, isLost = false }: Sliced): string {
  const node = stored<Node>({ metadata: { name: "n1", labels: {} } });
  const observe = (seen: readonly Pod[], there: readonly EndpointSlice[]) =>
    planSlices({ service: serviceOf(spec), pods: seen, node: () => (isLost ? undefined : node), shares: () => undefined, slices: there });
  const [made] = sliced === undefined ? [] : observe(sliced, []);
  const labels = { "kubernetes.io/service-name": "s", "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io" };
  const there = made?.kind === "create" ? [stored<EndpointSlice>({ metadata: { name: "s-1", labels }, ...made } as never)] : [];
  return words(...observe(pods, there).map(sliceWords));
}
decisions("endpointslice", slices, [
  ["podToEndpoint", "a pod is ready, another is not", { pods: [ready, unready] }, "create 10.0.0.1 ready serving, 10.0.0.2"],
  ["podToEndpoint", "a pod ends and still answers", { pods: [ending] }, "create 10.0.0.3 serving terminating"],
  [
    "podToEndpoint",
    "addresses are published before pods are ready",
    { spec: { publishNotReadyAddresses: true }, pods: [unready] },
    "create 10.0.0.2 ready",
  ],
  ["reconcileByAddressType", "no pod: an empty slice says so", { pods: [over] }, "create empty"],
  ["reconcileByAddressType", "a pod's node is gone", { pods: [ready], isLost: true }, "create empty"],
  ["reconcileByPortMapping", "all is in its slice", { pods: [ready], sliced: [ready] }, "nothing"],
  ["reconcileByPortMapping", "a pod more", { pods: [ready, unready], sliced: [ready] }, "update 10.0.0.1 ready serving, 10.0.0.2"],
  ["reconcileByAddressType", "the service has another family now", { spec: { ipFamilies: ["IPv6"] }, pods: [ready] }, "create empty"],
]);

interface Written {
  readonly subsets?: Endpoints["subsets"];
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** null: there is no service. */
  readonly service?: Draft<Service["spec"]> | null;
}
function mirror({ subsets: written = [], service = {}, ...metadata }: Written): string {
  const endpoints = stored<Endpoints>({ metadata: { name: "s", ...metadata }, subsets: written });
  const of = service === null ? undefined : stored<Service>({ metadata: { name: "s" }, spec: service });
  if (!isMirrored(endpoints, of)) return "not mirrored";
  return words(...planMirror(endpoints, []).create.map((s) => `${s.addressType} ${(s.endpoints ?? []).length}`));
}
const both = [{ addresses: [{ ip: "10.0.0.1" }, { ip: "fd00::1" }], notReadyAddresses: [{ ip: "10.0.0.2" }] }];
decisions("endpointslicemirroring", mirror, [
  ["reconcile", "addresses of both families", { subsets: both }, "IPv4 2; IPv6 1"],
  ["reconcile", "no addresses", {}, "nothing"],
  ["shouldMirror", "there is no service", { subsets: both, service: null }, "not mirrored"],
  ["syncEndpoints", "the service selects pods", { subsets: both, service: { selector: { app: "web" } } }, "not mirrored"],
  [
    "shouldMirror",
    "it is not to be mirrored",
    { subsets: both, labels: { "endpointslice.kubernetes.io/skip-mirror": "true" } },
    "not mirrored",
  ],
  [
    "shouldMirror",
    "it is a lock of leaders",
    { subsets: both, annotations: { "control-plane.alpha.kubernetes.io/leader": "{}" } },
    "not mirrored",
  ],
]);
