import { createSocket, type Socket } from "node:dgram";
import { getServers, setServers } from "node:dns/promises";
import { syncBuiltinESMExports } from "node:module";
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import { clientEndpoints } from "../../../src/compat/etcd/client-records.ts";
import { discoverCluster } from "../../../src/compat/etcd/discovery.ts";
import type { Log } from "../../../src/lib/host/index.ts";
import { readQuery, writeAnswer } from "../../../src/networking/dns/message/index.ts";

const SILENT: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => SILENT };
/** Names, and where their services are. */
const RECORDS: Readonly<Record<string, readonly (readonly [target: string, port: number])[]>> = {
  "_etcd-server._tcp.example.test": [
    ["127.0.0.1", 2380],
    ["localhost", 3380],
    ["127.0.0.1", 4380],
  ],
  "_etcd-server-ssl-blue._tcp.example.test": [["localhost", 2380]],
  "_etcd-client._tcp.example.test": [["localhost", 2379]],
};

/** Node gives the module other functions then. */
function ask(...servers: readonly string[]): void {
  setServers(servers);
  syncBuiltinESMExports();
}

let server: Socket;
let before: readonly string[];
beforeEach(async () => {
  before = getServers();
  server = createSocket("udp4");
  server.on("message", (bytes, from) => {
    const read = readQuery(bytes);
    if (read.kind !== "query") return;
    const { name } = read.query.question;
    const answers = (RECORDS[name] ?? []).map(([target, port]) => {
      return { kind: "SRV", name, ttlSeconds: 1, priority: 0, weight: 0, port, target } as const;
    });
    const code = answers.length === 0 ? 3 : 0;
    server.send(writeAnswer(read.query, { code, isAuthoritative: true, answers, authority: [], additional: [] }), from.port, from.address);
  });
  await new Promise<void>((resolve) => server.bind(0, "127.0.0.1", resolve));
  ask(`127.0.0.1:${(server.address() as AddressInfo).port}`);
});
afterEach(() => {
  ask(...before);
  server.close();
});

const discovered = async (flags: Readonly<Record<string, string>>) =>
  Object.fromEntries(await discoverCluster(new Map(Object.entries(flags)), SILENT));

test("members find each other by records of a name service, and know themselves by name or address", async () => {
  const found = await discovered({ name: "m2", "discovery-srv": "example.test", "initial-advertise-peer-urls": "http://127.0.0.1:3380" });
  expect(found).toMatchObject({
    "initial-cluster": "0=http://127.0.0.1:2380,m2=http://localhost:3380,2=http://127.0.0.1:4380",
    "initial-advertise-peer-urls": "http://localhost:3380",
  });
});

test("records of one service among several, within TLS", async () => {
  const found = await discovered({ "discovery-srv": "example.test", "discovery-srv-name": "blue" });
  expect(found["initial-cluster"]).toBe("default=https://localhost:2380");
});

test.each([
  [{ "discovery-srv": "example.test", "initial-advertise-peer-urls": "http://127.0.0.1:9" }, `cannot find local etcd member "default"`],
  [{ "discovery-srv": "other.test" }, "there are none"],
  [{ "discovery-srv": "example.test", "initial-cluster": "a=http://localhost:1" }, "multiple discovery or bootstrap flags are set"],
  [{ "discovery-token": "t" }, "both --discovery-token and --discovery-endpoints must be set"],
])("%j is refused", async (flags, says) => {
  const error = await discovered(flags).catch((e: { message: string; fix?: string }) => `${e.message} ${e.fix ?? ""}`);
  expect(error).toContain(says);
});

test("records of members without certificates count where --insecure-discovery is on, however that is written", async () => {
  const endpoints = (insecure: string) =>
    clientEndpoints(
      new Map([
        ["discovery-srv", "example.test"],
        ["insecure-discovery", insecure],
      ]),
      SILENT,
    );
  for (const insecure of ["true", "1"]) expect(await endpoints(insecure)).toEqual(["http://localhost:2379"]);
  await expect(endpoints("false")).rejects.toThrow("none of http://localhost:2379 shows a certificate of it");
});
