import { type Caller, EVERYONE, LOCAL, LOCAL_WITH_TOKEN } from "./callers.js";

/** One row of the table of open ports in the security documentation. */
interface Listener {
  /** The port or socket path. "The same" refers to the row above. */
  readonly where: string;
  /** How the listener authenticates and authorizes its clients. */
  readonly guard: string;
  /** The kinds of caller that get access, besides the admin. */
  readonly admits: readonly Caller[];
}

/** Every port and socket that Trimast opens. */
export const LISTENERS: Readonly<Record<string, Listener>> = {
  "API: health and version": { where: "6443, 16443, ...", guard: "None", admits: EVERYONE },
  "API: objects, such as the pods of a namespace": {
    where: "The same",
    guard: "A certificate or token, and RBAC. Nodes read all pods, for NetworkPolicies.",
    admits: ["viewer", "namespace admin", "node", "former master"],
  },
  "Store with TLS": {
    where: "2379 and 2380 on machines of `init` and `join`",
    guard: "A certificate of the store's CA",
    admits: ["former master"],
  },
  "Store without TLS": { where: "Loopback: 2379, 2380, 22379, ...", guard: "On Linux, the user behind the connection", admits: [] },
  "Dashboard: its files": { where: "Loopback: 6480", guard: "None", admits: LOCAL },
  "Dashboard: sessions": {
    where: "The same",
    guard: "A single-use link or a token. The API authorizes each request and each topic of the feed.",
    admits: LOCAL_WITH_TOKEN,
  },
  "Kubelet, also its `/volumes`": {
    where: "The node's address: 10250",
    guard: "A certificate or token, and a subresource of `nodes`",
    admits: ["former master"],
  },
  "Hollow nodes and their metrics": {
    where: "Two free ports, on loopback or the address that leads to the API",
    guard: "The same, or `metrics.k8s.io`",
    admits: ["former master"],
  },
  "Service proxy: health": { where: "All addresses: 10256", guard: "None. It shows only whether the proxy works.", admits: EVERYONE },
  "Service proxy: metrics": { where: "Loopback: 10249", guard: "None. It shows counts and times, without names.", admits: LOCAL },
  "Cluster DNS, its metrics, and relays to the API and the Ingress": {
    where: "The node's address in its pod range",
    guard: "None for pods, or for a machine with a route to them",
    admits: LOCAL,
  },
  "Ingress, Gateways, load balancers, NodePorts and host ports": {
    where: "All addresses, while the object exists. Ingress: 80 and 443; rootless: 8080 and 8443",
    guard: "None, or `loadBalancerSourceRanges`",
    admits: EVERYONE,
  },
  "Control sockets, and those of the runtime, images and plugins": {
    where: "Files in the data directory, the node's directory and `/var/lib/kubelet`",
    guard: "File modes",
    admits: [],
  },
  Locks: {
    where: "Abstract sockets; for `--ports auto`, a UDP port on loopback between 20000 and 29999 while the command runs",
    guard: "None. They carry no data, but a local user who takes a name first blocks a start.",
    admits: LOCAL,
  },
  "Streams of `crictl exec`": {
    where: "Loopback, once the runtime's socket is used",
    guard: "A single-use URL from that socket",
    admits: [],
  },
  "Relay of a gRPC probe": {
    where: "Loopback of a rootless node, during the probe",
    guard: "None. It leads to the probed port.",
    admits: LOCAL,
  },
};
