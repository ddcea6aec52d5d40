import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestApi } from "../kit/api.ts";

/** One request that a client makes again and again: it changes nothing that another one sees, so that its answer is always known. */
export interface Planned {
  readonly method: string;
  readonly path: string;
  readonly body: string;
  /** The answer has at least so many bytes. */
  readonly bytesMin: number;
}
/** What a client program reads, whatever its language. */
export interface Plan {
  readonly base: string;
  /** Files; empty for plain text. */
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  readonly requests: readonly Planned[];
}

/** What people send: mostly little, now and then more than a socket takes at once, rarely as much as is allowed. */
const SMALL = [10, 200, 700, 1_500] as const;
const LARGER: readonly { readonly every: number; readonly bytes: number }[] = [
  { every: 1_024, bytes: 900_000 },
  { every: 128, bytes: 84_000 },
  { every: 32, bytes: 20_000 },
];
const SIZES = Array.from({ length: 1_024 }, (_, i) => LARGER.find((l) => i % l.every === 0)?.bytes ?? (SMALL[i % SMALL.length] as number));
const MAPS = "/api/v1/namespaces/default/configmaps";

/** Prepares what is read, and writes a plan for each port of a cluster. */
export async function writePlans(api: TestApi): Promise<{ readonly api: Plan; readonly store: Plan }> {
  const directory = join(api.directory, "soak");
  mkdirSync(directory);
  const { server, ca, cert, key } = api.access;
  const file = (name: string, bytes: Buffer): string => {
    writeFileSync(join(directory, name), bytes);
    return join(directory, name);
  };
  const access = { ca: file("ca.pem", ca), cert: file("cert.pem", cert), key: file("key.pem", key) };
  for (const bytes of new Set(SIZES)) {
    const { code, text } = await api.request("POST", MAPS, configMap(bytes));
    if (code !== 201) throw new Error(`a config map of ${bytes} bytes: ${code} ${text.slice(0, 200)}`);
  }
  const store = api.stores[0] as string;
  // Otherwise one client could read a key before another has put it.
  for (const { method, path, body } of [...new Set(SIZES)].flatMap(storeRequests))
    await fetch(store + path, { method, body, headers: { "content-type": "application/json" } });
  return {
    api: { base: server, ...access, requests: SIZES.flatMap(mapRequests) },
    store: { base: store, ca: "", cert: "", key: "", requests: SIZES.flatMap(storeRequests) },
  };
}

const configMap = (bytes: number): object => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: `soak-${bytes}` },
  data: { text: "y".repeat(bytes) },
});
/** A dry run brings the whole body up and down, and fills no history. */
const mapRequests = (bytes: number): readonly Planned[] => [
  { method: "PUT", path: `${MAPS}/soak-${bytes}?dryRun=All`, body: JSON.stringify(configMap(bytes)), bytesMin: bytes },
  { method: "GET", path: `${MAPS}/soak-${bytes}`, body: "", bytesMin: bytes },
];
function storeRequests(bytes: number): readonly Planned[] {
  const key = Buffer.from(`soak/${bytes}`).toString("base64");
  const value = Buffer.alloc(bytes, "y").toString("base64");
  return [
    { method: "POST", path: "/v3/kv/put", body: JSON.stringify({ key, value }), bytesMin: 1 },
    { method: "POST", path: "/v3/kv/range", body: JSON.stringify({ key }), bytesMin: bytes },
  ];
}
