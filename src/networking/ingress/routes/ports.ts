import type { Source } from "./ingresses.ts";
import { patternsOf, type RouteTable, routeTable } from "./table.ts";

/** What is served at one port: whatever objects it came from. */
export interface Port {
  readonly isSecure: boolean;
  readonly table: RouteTable;
  /** Patterns of hosts, with NAMESPACE/NAME of the secret that has their certificate. */
  readonly certificates: ReadonlyMap<string, string>;
}
export type Ports = ReadonlyMap<number, Port>;

/** What an object says for one port. */
export interface PortSource {
  readonly port: number;
  readonly isSecure: boolean;
  readonly source: Source;
}

/** All sources of a port have the same `isSecure`. */
export function portsOf(all: readonly PortSource[]): Ports {
  const byPort = new Map<number, PortSource[]>();
  for (const one of all) {
    const those = byPort.get(one.port);
    if (those === undefined) byPort.set(one.port, [one]);
    else those.push(one);
  }
  return new Map([...byPort].map(([port, those]) => [port, portOf(those)]));
}
function portOf(all: readonly PortSource[]): Port {
  const sources = all.map(({ source }) => source).sort((a, b) => (a.age < b.age ? -1 : a.age > b.age ? 1 : 0));
  const certificates = new Map<string, string>();
  for (const [host, secret] of sources.flatMap((source) => source.certificates))
    if (!certificates.has(host)) certificates.set(host, secret);
  return { isSecure: all[0]?.isSecure ?? false, table: routeTable(sources.flatMap(({ routes }) => routes)), certificates };
}

/** NAMESPACE/NAME of the secret for a host. */
export function secretFor({ certificates }: Port, host: string): string | undefined {
  const pattern = patternsOf(host.toLowerCase().replace(/\.$/, "")).find((one) => certificates.has(one));
  return pattern === undefined ? undefined : certificates.get(pattern);
}
