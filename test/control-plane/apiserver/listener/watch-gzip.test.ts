import { once } from "node:events";
import { get } from "node:https";
import { createInterface } from "node:readline";
import { createGunzip } from "node:zlib";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";

const server = await openSecureApi();
afterAll(() => server.stop());
const maps = server.as("admin", ["system:masters"]).resource(RESOURCES.configMaps, "default");
const { keyPem: key, certPem: cert } = server.ca.issue("admin", { organizations: ["system:masters"], usages: ["client"] });
const WATCH_LIST = "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";

async function watch(query: string, encoding: string) {
  const path = `/api/v1/namespaces/default/configmaps?watch=true${query}`;
  const request = get({ ...server.trust, key, cert, path, agent: false, headers: { "accept-encoding": encoding } });
  onTestFinished(() => void request.destroy());
  const [response] = await once(request, "response");
  response.on("error", () => {});
  return response;
}

test("a watch that begins with a list is compressed, each event arrives at once, and the stream ends whole", async () => {
  await maps.create({ metadata: { name: "large" }, data: { text: "a".repeat(200_000) } });
  const response = await watch(`${WATCH_LIST}&timeoutSeconds=2`, "gzip");
  expect(response.headers).toMatchObject({ "content-encoding": "gzip", vary: "Accept-Encoding" });
  const seen = [];
  for await (const line of createInterface({ input: response.pipe(createGunzip()) })) {
    const { type, object } = JSON.parse(line);
    seen.push(`${type} ${object.metadata.name ?? ""}`);
    if (type === "BOOKMARK" && seen.length === 2) await maps.create({ metadata: { name: "small" } });
  }
  expect(seen.slice(0, 3)).toEqual(["ADDED large", "BOOKMARK ", "ADDED small"]);
  expect(response.client.bytesRead).toBeLessThan(20_000);
});

test.each([
  ["", "gzip"],
  [WATCH_LIST, "identity"],
])("another watch is not: %j with %s", async (query, encoding) => {
  expect((await watch(query, encoding)).headers["content-encoding"]).toBeUndefined();
});
