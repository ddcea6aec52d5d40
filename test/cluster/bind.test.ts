// What `up --listen 0.0.0.0` and `up --open-store` open, and where their addresses must not reach.
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { STORE_MEMBER } from "../../src/cluster/directory/paths.ts";
import { prepareCertificates } from "../../src/cluster/pki/index.ts";
import { freePorts, replaceTakenPorts, withFreePorts } from "../../src/cluster/processes/index.ts";
import { type ClusterSpec, defaultClusterSpec, resolveSpec, toClientBindUrls } from "../../src/cluster/settings/index.ts";
import { assertDefined } from "../../src/lib/base/index.ts";
import { buildClusterBackup } from "../../src/master/backups/index.ts";
import { deriveMasterSettings } from "../../src/master/machine/index.ts";
import { chooseAddresses } from "../../src/operations/resize/masters.ts";
import { planRestore } from "../../src/operations/restore/plan.ts";

const PLAIN = resolveSpec({ command: "up", requested: defaultClusterSpec(1), isFromFile: false }).spec;
const MASTER = assertDefined(PLAIN.masters[0], "a cluster has a master");
const CLOSED: ClusterSpec = { ...PLAIN, masters: [{ ...MASTER, tls: { client: { kind: "cluster" }, peer: { kind: "cluster" } } }] };
const OPENED: ClusterSpec = { ...CLOSED, apiBindHost: "0.0.0.0", storeBindHost: "0.0.0.0" };

function makeDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "trimast-bind-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

describe("the opened addresses", () => {
  test("are not in a backup, so a restore elsewhere opens nothing, and earlier releases can use it", () => {
    expect(buildClusterBackup(makeDirectory(), { spec: OPENED }).spec).toEqual(CLOSED);
  });

  test("do not reach a machine that joins", () => {
    expect(deriveMasterSettings(CLOSED)).toHaveProperty("cluster");
    expect(deriveMasterSettings(OPENED)).toEqual(deriveMasterSettings(CLOSED));
  });

  test("are named if a restore in place closes them", () => {
    const existing = { spec: { ...OPENED, masters: PLAIN.masters }, origin: "cluster.json" };
    const { spec, warnings } = planRestore({ existing });
    expect([spec.apiBindHost, spec.storeBindHost]).toEqual(["0.0.0.0", undefined]);
    expect(warnings).toEqual([expect.stringMatching(/not carried over: --open-store 0.0.0.0$/)]);
    const requested = { spec: defaultClusterSpec(3), isFromFile: false, origin: "three-masters.yaml" };
    expect(planRestore({ existing, requested }).warnings.join()).toContain("--listen 0.0.0.0, --open-store 0.0.0.0");
  });
});

describe("--open-store", () => {
  test.each([
    ["https://127.0.0.1:2379", "0.0.0.0", ["https://0.0.0.0:2379"]],
    ["https://127.0.0.1:2379", "192.0.2.1", ["https://127.0.0.1:2379", "https://192.0.2.1:2379"]],
    ["https://[::1]:2379", "0.0.0.0", ["https://[::1]:2379", "https://0.0.0.0:2379"]],
    ["https://0.0.0.0:2379", "0.0.0.0", ["https://0.0.0.0:2379"]],
    ["https://0.0.0.0:2379", "192.0.2.1", ["https://0.0.0.0:2379"]],
    ["https://[::]:2379", "0.0.0.0", ["https://[::]:2379"]],
  ])("a master at %s, opened on %s, binds %j", (url, storeBindHost, bound) => {
    expect(toClientBindUrls({ storeBindHost }, { ...MASTER, clientUrls: [url] })).toEqual(bound);
  });

  test("the store's certificate is valid for the address", () => {
    const directory = makeDirectory();
    prepareCertificates(directory, { ...CLOSED, storeBindHost: "192.0.2.1" }, CLOSED.masters);
    expect(new X509Certificate(readFileSync(join(directory, "pki", `${STORE_MEMBER}.crt`))).checkIP("192.0.2.1")).toBe("192.0.2.1");
  });

  // Other systems have no second loopback address.
  if (process.platform === "linux")
    test("--ports auto and resize avoid a port that is in use on that address alone", async () => {
      const spec = { ...(await withFreePorts(PLAIN)), storeBindHost: "127.0.0.2" };
      const clientUrl = assertDefined(spec.masters[0]?.clientUrls[0], "a master has a client URL");
      const server = createServer().listen({ host: "127.0.0.2", port: Number(new URL(clientUrl).port) });
      onTestFinished(() => void server.close());
      await once(server, "listening");
      expect((await replaceTakenPorts(spec)).masters[0]?.clientUrls).not.toContain(clientUrl);
      const spareMasters = [{ name: "m2", clientUrl, peerUrl: `http://127.0.0.1:${await freePorts(1)}` }];
      const spare = await chooseAddresses({ formatVersion: 1, spec, origin: "", masters: [], spareMasters }, "m2");
      expect(spare.clientUrl).not.toBe(clientUrl);
    });
});
