import { ALL_CALLERS, AUTHENTICATED_LOCAL_CALLERS, type Caller, LOCAL_CALLERS } from "./callers.ts";

// Lists every port and socket that Trimast opens, and who can use it. The list enforces nothing at run time. The table of
// ports in docs/security/access.md is generated from it, and an integration test compares it with a running cluster.

/** One row of the table. The strings are Markdown. */
interface Listener {
  /** Where the listener is bound. */
  readonly address: string;
  /** How the listener authenticates and authorizes its clients. */
  readonly accessControl: string;
  /** The kinds of caller that get access in addition to the administrator. They are described in callers.ts. */
  readonly allowedCallers: readonly Caller[];
}

/**
 * The listeners, keyed by what they serve. A "former master" is a control-plane machine that was removed from the cluster, but
 * still has the cluster's keys.
 */
export const LISTENERS: Readonly<Record<string, Listener>> = {
  // Ports such as 16443 and 22379 are used when several masters run on one machine, where each needs its own.
  "API: health and version": { address: "6443, 16443, ...", accessControl: "None", allowedCallers: ALL_CALLERS },
  "API: objects, such as the pods of a namespace": {
    address: "6443, 16443, ...",
    accessControl: "A certificate or token, and RBAC. Nodes may read all pods, to enforce NetworkPolicies.",
    allowedCallers: ["viewer", "namespace admin", "node", "former master"],
  },
  "Store with TLS": {
    address: "2379 and 2380 on machines set up with `trimast init` or `trimast join`",
    accessControl: "A client certificate signed by the store's CA",
    allowedCallers: ["former master"],
  },
  "Store without TLS": {
    address: "Loopback: 2379, 2380, 22379, ...",
    accessControl: "The OS user that owns the client's socket is checked",
    allowedCallers: [],
  },
  "Dashboard: its files": { address: "Loopback: 6480", accessControl: "None", allowedCallers: LOCAL_CALLERS },
  "Dashboard: sessions": {
    address: "Loopback: 6480",
    accessControl: "A single-use link or a token. The API authorizes each request and each subscription to live updates.",
    allowedCallers: AUTHENTICATED_LOCAL_CALLERS,
  },
  // `/volumes` is an endpoint that Trimast adds to the kubelet API, for operations on the node's local volumes.
  "Kubelet, also its `/volumes`": {
    address: "The node's address: 10250",
    accessControl: "A certificate or token, and permission for a subresource of `nodes`",
    allowedCallers: ["former master"],
  },
  // Hollow nodes are simulated nodes that run no containers, as in Kubemark.
  "Hollow nodes and their metrics": {
    address: "Two free ports, on loopback or on the local address from which the API server is reached",
    accessControl: "A certificate or token, and permission for a subresource of `nodes` or for `metrics.k8s.io`",
    allowedCallers: ["former master"],
  },
  "Service proxy: health": {
    address: "All addresses: 10256",
    accessControl: "None. It shows only whether the proxy works.",
    allowedCallers: ALL_CALLERS,
  },
  "Service proxy: metrics": {
    address: "Loopback: 10249",
    accessControl: "None. It shows counts and durations, but no object names.",
    allowedCallers: LOCAL_CALLERS,
  },
  // A relay is a TCP proxy.
  "Cluster DNS, its metrics, and relays to the API and the Ingress": {
    address: "The node's address in its pod CIDR",
    accessControl: "None. Pods can connect, and so can any machine with a route to the pod network.",
    allowedCallers: LOCAL_CALLERS,
  },
  "Ingress, Gateways, load balancers, NodePorts and host ports": {
    address: "All addresses, while the API object exists. Ingress uses 80 and 443, or 8080 and 8443 on a rootless node.",
    accessControl: "None, or `loadBalancerSourceRanges`",
    allowedCallers: ALL_CALLERS,
  },
  // The CLI talks to running Trimast processes through their control sockets. All sockets in this row are Unix sockets.
  "Control sockets, and those of the runtime, images and plugins": {
    address: "Files in the data directory, the node's directory and `/var/lib/kubelet`",
    accessControl: "File permissions",
    allowedCallers: [],
  },
  // These sockets act as locks between processes: the process that has bound the name or port holds the lock.
  Locks: {
    address: "Abstract Unix sockets. A command with `--ports auto` also binds a loopback UDP port between 20000 and 29999 while it runs.",
    accessControl: "None. They carry no data, but a local user who binds one first can prevent Trimast from starting.",
    allowedCallers: LOCAL_CALLERS,
  },
  "Streams of `crictl exec`": {
    address: "Loopback, after the first client has connected to the container runtime's socket",
    accessControl: "A single-use URL, which the runtime issues through its socket",
    allowedCallers: [],
  },
  "Relay of a gRPC probe": {
    address: "Loopback of a rootless node, during the probe",
    accessControl: "None. It forwards connections to the probed port.",
    allowedCallers: LOCAL_CALLERS,
  },
};
