import type { HostAlias, Pod } from "../../../kube/api/index.ts";
import type { DnsConfig } from "../../cri/api/index.ts";
import { ConfigError } from "./config-error.ts";
import { shortened } from "./fields.ts";

/** What the cluster says about names. */
export interface ClusterDns {
  readonly domain: string;
  readonly servers: readonly string[];
}
export interface HostNames {
  /** As the pod's processes see it. */
  readonly hostname: string;
  /** In /etc/hosts, the full name first. */
  readonly aliases: readonly string[];
}

/** Linux takes no longer host name. */
const HOSTNAME_LENGTH_MAX = 64;

export function hostNamesOf(pod: Pod, { domain }: ClusterDns): HostNames {
  const { hostname, subdomain, hostnameOverride, setHostnameAsFQDN } = pod.spec;
  if (hostnameOverride) return { hostname: hostnameOverride, aliases: [hostnameOverride] };
  const short = hostname || shortened(pod.metadata.name);
  if (!subdomain) return { hostname: short, aliases: [short] };
  const full = `${short}.${subdomain}.${pod.metadata.namespace}.svc.${domain}`;
  if (setHostnameAsFQDN && full.length > HOSTNAME_LENGTH_MAX)
    throw new ConfigError(
      `failed to construct FQDN from pod hostname and cluster domain, FQDN ${full} is too long ` +
        `(${HOSTNAME_LENGTH_MAX} characters is the max, ${full.length} characters requested)`,
    );
  return { hostname: setHostnameAsFQDN ? full : short, aliases: [full, short] };
}

const LOOPBACK = [
  "127.0.0.1\tlocalhost",
  "::1\tlocalhost ip6-localhost ip6-loopback",
  "fe00::0\tip6-localnet",
  "fe00::0\tip6-mcastprefix",
  "fe00::1\tip6-allnodes",
  "fe00::2\tip6-allrouters",
];
/** /etc/hosts of a pod. `machine`: that of the node, for pods in its network. */
export function hostsFile(pod: Pod, names: HostNames, ips: readonly string[], machine: string): string {
  const own = pod.spec.hostNetwork
    ? `# Kubernetes-managed hosts file (host network).\n${machine}`
    : `${["# Kubernetes-managed hosts file.", ...LOOPBACK, ...ips.map((ip) => [ip, ...names.aliases].join("\t"))].join("\n")}\n`;
  return `${own}${aliasLines(pod.spec.hostAliases ?? [])}`;
}
const aliasLines = (aliases: readonly HostAlias[]): string =>
  aliases.length === 0
    ? ""
    : `\n# Entries added by HostAliases.\n${aliases.map(({ ip, hostnames = [] }) => `${[ip, ...hostnames].join("\t")}\n`).join("")}`;

/** More are cut off: resolvers read no more. */
const SERVERS_MAX = 3;
/** A pod's resolv.conf. `machine`: that of the node. `omitted`: there were more name servers than resolvers read. */
export function dnsOf(pod: Pod, cluster: ClusterDns, machine: DnsConfig): { readonly dns: DnsConfig; readonly isCut: boolean } {
  const own = pod.spec.dnsConfig;
  const base = baseDns(pod, cluster, machine);
  const options = new Map(base.options.map((option) => [option.split(":")[0] as string, option]));
  for (const { name = "", value } of own?.options ?? []) options.set(name, value === undefined ? name : `${name}:${value}`);
  const servers = [...new Set([...base.servers, ...(own?.nameservers ?? [])])];
  const searches = [...new Set([...base.searches, ...(own?.searches ?? [])])];
  return {
    dns: { servers: servers.slice(0, SERVERS_MAX), searches, options: [...options.values()] },
    isCut: servers.length > SERVERS_MAX,
  };
}
function baseDns({ spec, metadata }: Pod, { domain, servers }: ClusterDns, machine: DnsConfig): DnsConfig {
  if (spec.dnsPolicy === "None") return { servers: [], searches: [], options: [] };
  const isCluster = spec.dnsPolicy === "ClusterFirstWithHostNet" || (spec.dnsPolicy === "ClusterFirst" && !spec.hostNetwork);
  if (!isCluster || servers.length === 0) return machine;
  const searches = [`${metadata.namespace}.svc.${domain}`, `svc.${domain}`, domain, ...machine.searches];
  return { servers, searches: [...new Set(searches)], options: ["ndots:5"] };
}

export function parseResolvConf(text: string): DnsConfig {
  const lines = text.split("\n").map((line) => line.trim().split(/\s+/));
  const values = (key: string): readonly string[] => lines.filter(([first]) => first === key).flatMap(([, ...rest]) => rest);
  // The last of several search lines counts.
  const searches = lines.findLast(([first]) => first === "search")?.slice(1) ?? [];
  return { servers: values("nameserver"), searches: searches.filter((s) => s !== "."), options: values("options") };
}
