// Tier change: it is too slow for the quick tier.
import { once } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { describe, expect, onTestFinished, test } from "vitest";
import type { FaultKind } from "../../src/faults/table/index.ts";
import { startCluster } from "../../src/testing/cluster/index.ts";
import { outcomeOf } from "./kit.ts";

const user = "app";

/** Opens a connection and completes one request on it. */
async function open(url: string): Promise<ClientHttp2Session> {
  const session = connect(url, { rejectUnauthorized: false }).on("error", () => {});
  onTestFinished(() => session.destroy());
  await once(session, "remoteSettings");
  await once(session.request({ ":path": "/version" }).resume(), "end");
  return session;
}
const closeOf = (session: ClientHttp2Session) => new Promise((resolve) => session.once("close", resolve));

async function scene(store: boolean, endpoints = 1) {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const urlOf = async (name: string) =>
    store ? cluster.grpc({ user: name, outages: true, endpoints }) : (await cluster.https({ user: name, outages: true })).server;
  return { cluster, url: await urlOf(user), urlOf, fault: (kind: FaultKind) => cluster.fault({ kind, user, store }) };
}

describe.each(["api", "store"])("a client of the %s", (side) => {
  test("is refused while the server is away, and others are not", async () => {
    const { url, urlOf, fault } = await scene(side === "store");
    const closed = closeOf(await open(url));
    const away = await fault("server-away");
    await closed;
    await expect(open(url)).rejects.toThrow("ECONNREFUSED");
    await open(await urlOf("other"));
    away.end();
    await open(url);
    expect(away.hits).toBe(1);
  });

  test("gets no answer to a ping on a dead connection, and can make a new one", async () => {
    const { url, fault } = await scene(side === "store");
    const session = await open(url);
    const dead = await fault("connection-dead");
    const ping = outcomeOf(new Promise((resolve) => session.ping(resolve)));
    await open(url);
    expect([ping.state, session.destroyed]).toEqual(["waiting", false]);
    dead.end();
    await closeOf(session);
  });

  test("gets GOAWAY without an error", async () => {
    const { url, fault } = await scene(side === "store");
    const told = once(await open(url), "goaway");
    await fault("goaway");
    expect((await told)[0]).toBe(0);
    await open(url);
  });
});

test("of three endpoints, the one that the client turns to goes down", async () => {
  const { url, fault } = await scene(true, 3);
  const [first = "", second = "", third = ""] = url.split(",");
  const down = await fault("endpoint-down");
  expect(down.hits).toBe(0);
  await expect(fetch(`${second}/version`)).rejects.toThrow();
  await expect(open(second)).rejects.toThrow("ECONNREFUSED");
  await Promise.all([open(first), open(third)]);
  expect(down.hits).toBe(1);
});

test("a fault of connections is refused if it could not hit", async () => {
  const { cluster, fault } = await scene(true);
  await expect(fault("endpoint-down")).rejects.toThrow("endpoints: 3");
  await expect(cluster.fault({ kind: "server-away", user })).rejects.toThrow("outages: true");
  await expect(cluster.grpc({ endpoints: 2 })).rejects.toThrow("1 or 3");
});
