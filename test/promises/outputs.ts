// One cluster, every command that prints JSON, every route that answers, every exit code that needs a cluster.
import { join } from "node:path";
import { parse } from "yaml";
import { until } from "../kit/until.ts";
import { askApi, readCluster } from "./api.ts";
import { type Ran, runTrimast, shapeOf } from "./surface.ts";

export interface Outputs {
  /** Command line -> what its JSON is made of. */
  readonly json: Readonly<Record<string, readonly string[]>>;
  /** Command line -> its exit code. */
  readonly exits: Readonly<Record<string, number>>;
  /** "etcd GET /health" -> status. */
  readonly routes: Readonly<Record<string, number>>;
}

const ETCD_ROUTES = ["/health", "/version", "/metrics", "/livez", "/readyz", "/livez/serializable_read", "/readyz/linearizable_read"];
const ETCD_CALLS = { "/v3/kv/range": '{"key":"YQ=="}', "/v3/kv/put": '{"key":"YQ==","value":"Yg=="}', "/v3/maintenance/status": "{}" };
const API_ROUTES = [
  ...["/healthz", "/livez", "/readyz", "/version", "/metrics", "/api", "/api/v1", "/apis", "/apis/apps/v1"],
  ...["/openapi/v2", "/openapi/v3", "/.well-known/openid-configuration", "/openid/v1/jwks", "/api/v1/namespaces/default/pods"],
];

const json = (text: string): readonly string[] => shapeOf(JSON.parse(text));
/** One JSON object a line: told apart by its `event`. */
const events = (text: string): readonly string[] =>
  text
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .flatMap((line) => {
      const event = JSON.parse(line) as { readonly event: string };
      return shapeOf(event).map((part) => `${event.event}: ${part}`);
    });

/** Leaves nothing behind: the cluster in `directory` is deleted at the end. */
export async function observeOutputs(root: string, directory: string): Promise<Outputs> {
  const at = join(directory, "cluster");
  const env = { TRIMAST_DATA_DIR: at };
  const shapes: Record<string, readonly string[]> = {};
  const exits: Record<string, number> = {};
  const run = async (line: string, name = line): Promise<Ran> => {
    const args = line.split(" ").map((word) => word.replace("DIR", directory).replaceAll("+", " "));
    const ran = await runTrimast(root, args, env);
    exits[name] = ran.code;
    return ran;
  };
  const shape = async (line: string, read = json): Promise<void> => {
    const ran = await run(line);
    shapes[line] = [...new Set(read(ran.stdout))];
  };
  try {
    await run("status", "status where nothing runs");
    await run("version");
    await run("nonsense");
    await run("status --nonsense");
    await shape("up --detach --ports auto --nodes 1 --json", events);
    await run("up --detach --ports auto", "up where it runs");
    await run("wait --for ready --timeout 30s");
    await shape("status -o json");
    await shape("status -o yaml", (text) => shapeOf(parse(text)));
    await makePod(at);
    await shape("why pod/one --json");
    for (const line of STORE_LINES) await shape(line);
    const routes = await askRoutes(at);
    await shape("kill leader -o json");
    await run("start --all");
    for (const name of ["m1", "m2", "m3"]) await run(`kill ${name}`);
    await run("start m1");
    await run("status", "status without a quorum");
    await run("wait --for quorum --timeout 1s");
    await run("down");
    return { json: shapes, exits, routes };
  } finally {
    await runTrimast(root, ["reset", "--yes"], env);
  }
}

const STORE_LINES = [
  "kv put a 1 -o json",
  "kv put a 2 --prev-kv -o json",
  "kv get a -o json",
  "kv del a --prev-kv -o json",
  "kv txn --if version(a)=0 --then put+a+1 --else get+a -o json",
  "kv lease grant 600 -o json",
  "kv lease list -o json",
  "snapshot save DIR/backup.db -o json",
  "snapshot status DIR/backup.db -o json",
  "finish-upgrade -o json",
  "config print -o json",
];

async function makePod(dataDir: string): Promise<void> {
  const pod = { metadata: { name: "one" }, spec: { containers: [{ name: "c", image: "nginx" }] } };
  await until("a pod is taken", async () => (await askApi(dataDir, "/api/v1/namespaces/default/pods", pod)).status === 201);
}

async function askRoutes(dataDir: string): Promise<Record<string, number>> {
  const routes: Record<string, number> = {};
  const etcd = readCluster(dataDir).masters[0]?.clientUrls[0] as string;
  for (const path of ETCD_ROUTES) routes[`etcd GET ${path}`] = (await fetch(`${etcd}${path}`)).status;
  for (const [path, body] of Object.entries(ETCD_CALLS))
    routes[`etcd POST ${path}`] = (await fetch(`${etcd}${path}`, { method: "POST", body })).status;
  for (const path of API_ROUTES) routes[`api GET ${path}`] = (await askApi(dataDir, path)).status;
  return routes;
}
