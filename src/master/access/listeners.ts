import { ALL_CALLERS, AUTHENTICATED_LOCAL_CALLERS, type Caller, LOCAL_CALLERS } from "./callers.js";

/** One row of the table of open ports in the security documentation. The kinds of caller are described in callers.ts. */
interface Listener {
  /** The port or socket path. "The same" refers to the row above. */
  readonly address: string;
  /** How the listener authenticates and authorizes its clients. */
  readonly accessControl: string;
  /** The kinds of caller that get access, besides the admin. */
  readonly allowedCallers: readonly Caller[];
}

/** Every port and socket that Trimast opens. A "former master" was removed from the cluster, but still has the cluster's keys. */
export const LISTENERS: Readonly<Record<string, Listener>> = {
  "API: health and version": { address: "6443, 16443, ...", accessControl: "None", allowedCallers: ALL_CALLERS },
  "API: objects, such as the pods of a namespace": {
    address: "The same",
    accessControl: "A certificate or token, and RBAC. Nodes read all pods, for NetworkPolicies.",
    allowedCallers: ["viewer", "namespace admin", "node", "former master"],
  },
  "Store with TLS": {
    address: "2379 and 2380 on machines of `init` and `join`",
    accessControl: "A certificate of the store's CA",
    allowedCallers: ["former master"],
  },
  "Store without TLS": {
    address: "Loopback: 2379, 2380, 22379, ...",
    accessControl: "On Linux, the user behind the connection",
    allowedCallers: [],
  },
  "Dashboard: its files": { address: "Loopback: 6480", accessControl: "None", allowedCallers: LOCAL_CALLERS },
  // The "feed" is the stream of live updates to which the dashboard's pages subscribe.
  "Dashboard: sessions": {
    address: "The same",
    accessControl: "A single-use link or a token. The API authorizes each request and each topic of the feed.",
    allowedCallers: AUTHENTICATED_LOCAL_CALLERS,
  },
  "Kubelet, also its `/volumes`": {
    address: "The node's address: 10250",
    accessControl: "A certificate or token, and a subresource of `nodes`",
    allowedCallers: ["former master"],
  },
  // Hollow nodes are simulated nodes that run no containers, as in Kubemark.
  "Hollow nodes and their metrics": {
    address: "Two free ports, on loopback or the address that leads to the API",
    accessControl: "The same, or `metrics.k8s.io`",
    allowedCallers: ["former master"],
  },
  "Service proxy: health": {
    address: "All addresses: 10256",
    accessControl: "None. It shows only whether the proxy works.",
    allowedCallers: ALL_CALLERS,
  },
  "Service proxy: metrics": {
    address: "Loopback: 10249",
    accessControl: "None. It shows counts and times, without names.",
    allowedCallers: LOCAL_CALLERS,
  },
  "Cluster DNS, its metrics, and relays to the API and the Ingress": {
    address: "The node's address in its pod range",
    accessControl: "None for pods, or for a machine with a route to them",
    allowedCallers: LOCAL_CALLERS,
  },
  "Ingress, Gateways, load balancers, NodePorts and host ports": {
    address: "All addresses, while the object exists. Ingress: 80 and 443; rootless: 8080 and 8443",
    accessControl: "None, or `loadBalancerSourceRanges`",
    allowedCallers: ALL_CALLERS,
  },
  "Control sockets, and those of the runtime, images and plugins": {
    address: "Files in the data directory, the node's directory and `/var/lib/kubelet`",
    accessControl: "File modes",
    allowedCallers: [],
  },
  // These sockets act as locks between processes: the process that has bound the name or port holds the lock.
  Locks: {
    address: "Abstract sockets; for `--ports auto`, a UDP port on loopback between 20000 and 29999 while the command runs",
    accessControl: "None. They carry no data, but a local user who takes a name first blocks a start.",
    allowedCallers: LOCAL_CALLERS,
  },
  "Streams of `crictl exec`": {
    address: "Loopback, once the runtime's socket is used",
    accessControl: "A single-use URL from that socket",
    allowedCallers: [],
  },
  "Relay of a gRPC probe": {
    address: "Loopback of a rootless node, during the probe",
    accessControl: "None. It leads to the probed port.",
    allowedCallers: LOCAL_CALLERS,
  },
};
