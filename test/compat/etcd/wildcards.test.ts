import { once } from "node:events";
import { createServer } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { etcdSettings, prepareMember } from "../../../src/compat/etcd/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { TRIMAST } from "../../chaos/accidents/run.ts";
import { Site } from "../../chaos/accidents/site.ts";
import { clusterFlag } from "../../kit/etcd-member.ts";
import { folderFor } from "../../kit/folder.ts";
import { missingIpv6, missingLinux } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { freePorts } from "../../kit/ports.ts";

const dataDir = folderFor("trimast-wildcards-");
const SERVER_TLS = "--cert-file=c --key-file=k";
const MUTUAL_TLS = `${SERVER_TLS} --trusted-ca-file=ca`;

/** Returns the listen URLs that got `[::]`, and the log. PORT in the flags stands for `port`. */
async function prepare(flags: string, port = 0) {
  const lines: string[] = [];
  const record = (message: string): void => void lines.push(message);
  const args = [`--data-dir=${dataDir}`, ...flags.replaceAll("PORT", String(port)).split(" ")];
  const { cluster } = await prepareMember(etcdSettings(args, {}), { ...SILENT, info: record, warn: record });
  const urls = cluster.masters.flatMap((m) => [...m.clientUrls, ...m.peerUrls, ...(m.httpUrls ?? []), ...(m.metricsUrls ?? [])]);
  return { widened: urls.filter((url) => url.includes("[::]")), log: lines.join("\n") };
}
const clients = (listen: string, advertise = "http://127.0.0.1:1"): string =>
  `--listen-client-urls=${listen} --advertise-client-urls=${advertise}`;
const ADVERTISED_IPV6 = clients("http://0.0.0.0:PORT", "http://[::1]:1");

describe.skipIf(lacks(missingLinux(), missingIpv6()))("0.0.0.0", () => {
  test.each([
    ["an advertised IPv6 address", ADVERTISED_IPV6],
    ["client certificates", `${clients("https://0.0.0.0:PORT")} ${MUTUAL_TLS}`],
    ["peer certificates", `--listen-peer-urls=https://0.0.0.0:PORT ${MUTUAL_TLS.replaceAll("--", "--peer-")}`],
    ["certificates for HTTP", `--listen-client-http-urls=https://0.0.0.0:PORT ${MUTUAL_TLS}`],
  ])("includes IPv6 with %s", async (_title, flags) => {
    expect((await prepare(flags)).widened).toHaveLength(1);
  });

  test.each([
    ["plain text", clients("http://0.0.0.0:PORT")],
    ["TLS that admits all clients", `${clients("https://0.0.0.0:PORT")} ${SERVER_TLS}`],
    ["plain text on the same port as TLS", `${clients("https://0.0.0.0:PORT,http://0.0.0.0:PORT")} ${MUTUAL_TLS}`],
    ["IPv6 only for peers", `${clients("http://0.0.0.0:PORT")} --initial-advertise-peer-urls=http://[::1]:1`],
    ["IPv6 for another port", clients("http://0.0.0.0:PORT,http://[::1]:1", "http://[::1]:1")],
    ["a listed IPv6 address", clients("http://0.0.0.0:PORT,http://[::1]:PORT", "http://[::1]:PORT")],
    ["open metrics", `--listen-metrics-urls=http://0.0.0.0:PORT ${MUTUAL_TLS}`],
  ])("stays IPv4 with %s", async (_title, flags) => {
    expect(await prepare(flags)).toEqual({ widened: [], log: expect.stringContaining("[::] serves both") });
  });

  test("stays IPv4 if IPv6 cannot be bound", async () => {
    const [port] = await freePorts(1);
    const holder = createServer().listen(port, "::1");
    onTestFinished(() => void holder.close());
    await once(holder, "listening");
    expect(await prepare(ADVERTISED_IPV6, port)).toEqual({ widened: [], log: expect.stringContaining("cannot listen on IPv6") });
  });

  test("lets members with IPv6 addresses form a cluster", async () => {
    const site = await Site.create(TRIMAST);
    onTestFinished(() => site.close());
    const machines = site.machines.slice(0, 2);
    for (const machine of machines) machine.peerUrl = machine.peerUrl.replace("127.0.0.1", "[::1]");
    for (const machine of machines)
      machine.flags = [...clusterFlag(machines), "--listen-peer-urls", machine.peerUrl.replace("[::1]", "0.0.0.0")];
    await site.start(machines);
    expect(await site.missingAt(site.machines[0])).toEqual([]);
  });
});
