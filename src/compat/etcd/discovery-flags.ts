import type { FlagKind } from "../../cluster/settings/index.ts";

/** How the members of a new cluster find each other through a name service, or through another etcd. */
export const DISCOVERY = {
  "discovery-srv": "string",
  "discovery-srv-name": "string",
  "discovery-token": "string",
  "discovery-endpoints": "string",
  "discovery-dial-timeout": "duration",
  "discovery-request-timeout": "duration",
  "discovery-keepalive-time": "duration",
  "discovery-keepalive-timeout": "duration",
  "discovery-insecure-transport": "bool",
  "discovery-insecure-skip-tls-verify": "bool",
  "discovery-cert": "string",
  "discovery-key": "string",
  "discovery-cacert": "string",
  "discovery-user": "string",
  "discovery-password": "string",
} as const satisfies Readonly<Record<string, FlagKind>>;
