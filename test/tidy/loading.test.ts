// The API server is half of a master's code. A process that loads it without need starts later and takes more memory.
import { build } from "esbuild";
import { expect, test } from "vitest";

const LOADS_API_SERVER = {
  "src/cli/main.ts": false,
  "src/master/process/main.ts": false,
  "src/master/process/index.ts": false,
  "src/operations/member-data/index.ts": false,
  "src/compat/grpc-proxy/index.ts": false,
  "src/master/process/api/index.ts": true,
};

/** Returns a function that lists the files that an entry point imports statically, directly or not. */
async function traceImports(entryPoints: string[]): Promise<(entry: string) => ReadonlySet<string>> {
  const options = { bundle: true, splitting: true, format: "esm", platform: "node", packages: "external", outdir: "unused" } as const;
  const { inputs } = (await build({ ...options, entryPoints, write: false, metafile: true })).metafile;
  return (entry) => {
    const loaded = new Set([entry]);
    for (const file of loaded) for (const { path, kind } of inputs[file]?.imports ?? []) if (kind !== "dynamic-import") loaded.add(path);
    return loaded;
  };
}
const entryPoints = Object.keys(LOADS_API_SERVER);
const listLoaded = await traceImports(entryPoints);

test.each(["src/cli/main.ts", "src/cli/verbs/etcdctl.ts", "src/testing/keeper/child/index.ts"])(
  "%s loads no code for clusters",
  (entry) => {
    const loaded = [...listLoaded(entry)];
    expect(loaded.length).toBeGreaterThan(1);
    expect(loaded.filter((file) => file.startsWith("src/cluster/") || file === "commander")).toEqual([]);
  },
);

test("the store and the operations on its data start without loading the API server", () => {
  const loadsApiServer = (entry: string): boolean => listLoaded(entry).has("src/control-plane/apiserver/index.ts");
  expect(Object.fromEntries(entryPoints.map((entry) => [entry, loadsApiServer(entry)]))).toEqual(LOADS_API_SERVER);
});
