/**
 * The protocol number that marks the routes which Trimast nodes add (`ip route show proto 116`). No routing daemon uses
 * it in /etc/iproute2/rt_protos.
 */
export const ROUTE_PROTOCOL = "116";
