import { readFileSync } from "node:fs";
import { connect } from "node:tls";
import { endpointOf, type Log } from "../../lib/host/index.ts";
import { clientTrustOptions } from "../../lib/host/trust/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { isTrue, listOf } from "./flags.ts";
import { urlsOfRecords } from "./srv-records.ts";

/** Where a cluster serves clients: what `_etcd-client-ssl._tcp.DOMAIN` and `_etcd-client._tcp.DOMAIN` name, or else --endpoints. Anybody may
 *  answer for a name, so only those count whose certificates are the domain's, unless --insecure-discovery. */
export async function clientEndpoints(flags: ReadonlyMap<string, string>, log: Log): Promise<readonly string[]> {
  const domain = flags.get("discovery-srv") ?? "";
  if (domain === "") return listOf(flags.get("endpoints") ?? "127.0.0.1:2379");
  const all = await urlsOfRecords("etcd-client", flags, log);
  const file = flags.get("trusted-ca-file") || flags.get("cacert");
  const ca = file ? readFileSync(file) : undefined;
  const good = await Promise.all(all.map((url) => isTrue(flags.get("insecure-discovery")) || isOf(domain, url, ca)));
  const endpoints = all.filter((_, i) => good[i]);
  if (endpoints.length > 0) return endpoints;
  const why = all.length === 0 ? "no records name its members" : `none of ${all.join()} shows a certificate of it`;
  throw new OperationError("wrongValue", `--discovery-srv ${domain}: ${why}`, { fix: "--endpoints 127.0.0.1:2379" });
}

const HANDSHAKE_MS = 5_000;
function isOf(domain: string, url: string, ca: Buffer | undefined): Promise<boolean> {
  const endpoint = endpointOf(url);
  if (endpoint.kind !== "tcp" || !endpoint.secure) return Promise.resolve(false);
  return new Promise((resolve) => {
    const { host, port } = endpoint;
    const socket = connect({ host, port, servername: domain, timeout: HANDSHAKE_MS, ...clientTrustOptions({ ca }) });
    const done = (isGood: boolean): void => {
      socket.destroy();
      resolve(isGood);
    };
    socket.on("secureConnect", () => done(socket.authorized));
    socket.on("timeout", () => done(false));
    socket.on("error", () => done(false));
  });
}
