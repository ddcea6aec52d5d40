import { readClusterFile } from "../../cluster/directory/index.ts";
import { apiAddress, kubeconfigPath } from "../../cluster/pki/index.ts";
import type { RequestRow, RequestsFrame } from "../../dashboard/server/feed/index.ts";
import { httpsTransport, RestClient, readKubeconfig } from "../../kube/client/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { REQUESTS_FRAME_MS } from "./limits.ts";

/** With this parameter, `/trimast/requests` reports only the master that gets the request. */
export const OWN_REQUESTS_PARAMETER = "own";

interface RequestSources {
  readonly dataDir: string;
  readonly name: string;
  readonly clock: Clock;
  readonly readOwn: () => RequestsFrame;
}

/** Returns the recent requests of all masters, because the shared address spreads a client's requests over them. */
export async function readAllRequests({ dataDir, name, clock, readOwn }: RequestSources): Promise<RequestsFrame> {
  const others = (readClusterFile(dataDir)?.spec.masters ?? []).filter((master) => master.name !== name && master.apiUrl !== undefined);
  const results = await Promise.allSettled(others.map((master) => fetchRequests(dataDir, apiAddress({}, master) ?? "", clock)));
  const own = readOwn();
  const frames = [own, ...results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []))];
  return {
    atMs: own.atMs,
    rows: sumRows(frames.flatMap(({ rows }) => rows)),
    slowest: frames.flatMap(({ slowest }) => slowest).sort((a, b) => b.tookMs - a.tookMs),
    refused: frames.flatMap(({ refused }) => refused).sort((a, b) => b.atMs - a.atMs),
    unknown: others.filter((_, i) => results[i]?.status === "rejected").map((master) => master.name),
  };
}

async function fetchRequests(dataDir: string, server: string, clock: Clock): Promise<RequestsFrame> {
  const transport = httpsTransport({ ...readKubeconfig(kubeconfigPath(dataDir)), server });
  try {
    const client = new RestClient({ transport, clock, userAgent: "trimast" });
    const signal = AbortSignal.timeout(REQUESTS_FRAME_MS);
    return await client.json<RequestsFrame>({ method: "GET", path: `/trimast/requests?${OWN_REQUESTS_PARAMETER}=true`, signal });
  } finally {
    transport.close();
  }
}

/** Percentiles cannot be added, so a row has those of its slowest master. */
function sumRows(rows: readonly RequestRow[]): readonly RequestRow[] {
  const sums = new Map<string, RequestRow>();
  for (const row of rows) {
    const key = `${row.verb} ${row.resource}`;
    const { count = 0, errors = 0, p50Ms = 0, p99Ms = 0 } = sums.get(key) ?? {};
    sums.set(key, {
      ...row,
      count: count + row.count,
      errors: errors + row.errors,
      p50Ms: Math.max(p50Ms, row.p50Ms),
      p99Ms: Math.max(p99Ms, row.p99Ms),
    });
  }
  return [...sums.values()];
}
