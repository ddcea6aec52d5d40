import type { Finding } from "./finding.ts";
import { nameOf, rowOf, type Setting } from "./kinds.ts";

type Words = Readonly<Record<Setting, string>>;

const PLAIN_GRPC = { leader: "the metadata hasleader: true", deadline: "a call's deadline or timeout" };

/** Names each setting for the store's clients whose User-Agent has that word. etcd's clients send the name of their gRPC library. */
const LIBRARIES: readonly (readonly [agent: string, library: string, words: Words])[] = [
  [
    "grpc-go",
    "etcd's Go client",
    { pings: "DialKeepAliveTime, DialKeepAliveTimeout", leader: "WithRequireLeader", deadline: "context.WithTimeout" },
  ],
  ["grpc-java", "jetcd", { pings: "keepaliveTime, keepaliveTimeout", leader: "withRequireLeader", deadline: "get with a timeout" }],
  ["tonic", "etcd-client", { pings: "with_keep_alive", leader: "with_require_leader", deadline: "with_timeout" }],
  ["grpc-node-js", "grpc-js", { ...PLAIN_GRPC, pings: "grpc.keepalive_time_ms, grpc.keepalive_timeout_ms" }],
  // The C core waits a minute for the answer to a ping, whatever grpc.keepalive_timeout_ms says, and seldom pings a quiet connection.
  [
    "grpc-c/",
    "gRPC's C core",
    { ...PLAIN_GRPC, pings: "grpc.keepalive_time_ms, grpc.http2.ping_timeout_ms, grpc.http2.max_pings_without_data: 0" },
  ],
];

export function adviceFor({ client, ...finding }: Pick<Finding, "kind" | "cause" | "client">): string {
  const { advice, settings = [] } = rowOf(nameOf(finding));
  const text = typeof advice === "string" ? advice : advice[client?.side ?? "store"];
  const agent = client?.side === "store" ? (client.agent ?? "") : "";
  const [, library, words] = (/grpc|tonic/.test(agent) && LIBRARIES.find(([word]) => agent.includes(word))) || [];
  return words === undefined || settings.length === 0 ? text : `${text} (in ${library}: ${settings.map((name) => words[name]).join(", ")})`;
}
