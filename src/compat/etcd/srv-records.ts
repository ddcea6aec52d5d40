import { resolveSrv } from "node:dns/promises";
import type { Log } from "../../lib/host/index.ts";

/** What the SRV records `_SERVICE-ssl._tcp.DOMAIN` and `_SERVICE._tcp.DOMAIN` name, with the domain of --discovery-srv. --discovery-srv-name tells
 *  several clusters of one domain apart. */
export async function urlsOfRecords(
  service: "etcd-server" | "etcd-client",
  flags: ReadonlyMap<string, string>,
  log: Log,
): Promise<readonly string[]> {
  const suffix = flags.get("discovery-srv-name") ? `-${flags.get("discovery-srv-name")}` : "";
  const place = `${suffix}._tcp.${flags.get("discovery-srv")}`;
  const found = await Promise.all([recordsOf(`_${service}-ssl${place}`, "https", log), recordsOf(`_${service}${place}`, "http", log)]);
  return found.flat();
}

async function recordsOf(service: string, scheme: string, log: Log): Promise<readonly string[]> {
  try {
    const records = await resolveSrv(service);
    const urls = records.map(({ name, port }) => `${scheme}://${name.replace(/\.$/, "")}:${port}`);
    log.info("found members by name", { service, urls: urls.join() });
    return urls;
  } catch (error) {
    log.info("no records", { service, why: error instanceof Error ? error.message : String(error) });
    return [];
  }
}
