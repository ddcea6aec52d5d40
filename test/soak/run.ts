import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { TestApi } from "../kit/api.ts";
import { has } from "../kit/etcd.ts";
import { type Outcome, outputOf, patienceMs, runCurl } from "./curl.ts";
import { type Plan, writePlans } from "./plan.ts";

/** Bundled, this file lies elsewhere: programs are found from the project's root. */
const CLIENTS = resolve("test/soak/clients");
/**
 * Go compiles its standard library first, which takes longer than the short soak. Its usual cache is in the home, which is new in each
 * run. The client needs no optimization and no debug information.
 */
const GO_CACHE = resolve("node_modules/.trimast/go");
const GO_BUILD = ["build", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w", "-buildvcs=false"] as const;
/** What a client has on its way at once. */
const LANES = 4;
/** History that nobody reads: without this a long run would fill the store's quota. */
const COMPACT_EVERY_MS = 5_000;

export interface SoakResult extends Outcome {
  readonly name: string;
  readonly requests: number;
  readonly seconds: number;
}
interface Client {
  readonly name: string;
  readonly needsTls?: boolean;
  run(plan: Plan, file: string, count: number): Promise<Outcome>;
}

const program =
  (command: string, ...args: readonly string[]) =>
  async (_plan: Plan, file: string, count: number): Promise<Outcome> => {
    const [script = [], more = []] = [args.slice(0, 1), args.slice(1)];
    const output = await outputOf(command, [...script, file, String(count), String(LANES), ...more], { timeout: patienceMs(count) });
    return output === "" ? { lost: count, examples: [`${command} ended without a result`] } : JSON.parse(output);
  };

function buildGoClient(directory: string): string {
  const built = join(directory, "go-client");
  const env = { ...process.env, GOCACHE: GO_CACHE, CGO_ENABLED: "0" };
  execFileSync("go", [...GO_BUILD, "-o", built, join(CLIENTS, "client.go")], { env });
  return built;
}

/** Clients whose languages this machine has. */
function clientsIn(directory: string): readonly Client[] {
  const node = join(CLIENTS, "client.mjs");
  const clients: Client[] = [
    { name: "node, HTTP/1.1", run: program(process.execPath, node, "1.1") },
    { name: "node, HTTP/2", run: program(process.execPath, node, "2") },
  ];
  if (has("python3")) clients.push({ name: "python, HTTP/1.1", run: program("python3", join(CLIENTS, "client.py")) });
  if (has("curl"))
    for (const version of ["1.1", "2"] as const)
      clients.push({
        name: `curl, HTTP/${version}`,
        // curl 7.88 cannot use a connection of HTTP/2 in plain text twice, whoever its server is.
        needsTls: version === "2",
        run: (plan, file, count) => runCurl(plan, { file, count, version }),
      });
  if (has("go", ["version"])) clients.push({ name: "go", run: program(buildGoClient(directory)) });
  return clients;
}

/** Ordinary clients of several languages ask both ports of one master, all at once, and none of their requests may be lost. */
export async function runSoak(requests: number): Promise<readonly SoakResult[]> {
  const api = await TestApi.start(1);
  let compacting: NodeJS.Timeout | undefined;
  try {
    const plans = Object.entries(await writePlans(api));
    compacting = setInterval(() => void compact(api.stores[0] as string).catch(() => {}), COMPACT_EVERY_MS);
    const clients = clientsIn(api.directory);
    const count = Math.ceil(requests / (clients.length * plans.length - clients.filter((c) => c.needsTls).length));
    const runs = plans.flatMap(([port, plan]) => {
      const file = join(api.directory, "soak", `${port}.json`);
      writeFileSync(file, JSON.stringify(plan));
      return clients
        .filter((c) => !c.needsTls || plan.ca !== "")
        .map(async (client): Promise<SoakResult> => {
          const from = performance.now();
          const outcome = await client.run(plan, file, count);
          return { name: `${client.name}, ${port}`, requests: count, seconds: (performance.now() - from) / 1_000, ...outcome };
        });
    });
    return await Promise.all(runs);
  } finally {
    clearInterval(compacting);
    await api.stop();
  }
}

async function compact(store: string): Promise<void> {
  const post = async (path: string, body: object): Promise<{ readonly header?: { readonly revision: string } }> => {
    const headers = { "content-type": "application/json" };
    return (await fetch(`${store}/v3/kv/${path}`, { method: "POST", headers, body: JSON.stringify(body) })).json() as Promise<{
      header?: { revision: string };
    }>;
  };
  const { header } = await post("range", { key: "AA==" });
  if (header !== undefined) await post("compaction", { revision: header.revision });
}

export function soakText(results: readonly SoakResult[]): string {
  const lines = results.map(
    (r) => `${r.name.padEnd(26)}${String(r.requests).padStart(9)} requests ${r.seconds.toFixed(0).padStart(6)} s  ${r.lost} lost`,
  );
  const examples = results.flatMap((r) => r.examples.map((example) => `  ${r.name}: ${example}`));
  const sum = (of: (r: SoakResult) => number): number => results.reduce((total, r) => total + of(r), 0);
  return [...lines, ...examples, `${sum((r) => r.requests)} requests, ${sum((r) => r.lost)} lost`].join("\n");
}
