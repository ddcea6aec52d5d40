import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { resolve } from "node:path";
import { Workshop } from "../../kit/command-line.ts";
import { MachineApi } from "../../kit/machine-api.ts";
import { until } from "../../kit/until.ts";
import { clusterFileText, strongKeys, WEAK } from "./protections.ts";
import type { Subject } from "./run.ts";

const MASTERS = ["m1", "m2", "m3"];
/** With these default addresses and no file, only the data directory tells `trimast master` that this is not the built-in cluster. */
const ADDRESSES = ["", "2", "3"].map((prefix, i) => ({
  name: MASTERS[i],
  client: `127.0.0.1:${prefix}2379`,
  peer: `127.0.0.1:${prefix}2380`,
}));

/** Three masters of `trimast up`, which got their protections after a first backup. */
class UpCluster {
  readonly at = new Workshop();
  readonly apis = new Map<string, MachineApi>();
  dataDir = "d0";
  #serial = 0;

  readonly trimast = (...args: readonly string[]): Promise<string> => this.at.done(...args, "--data-dir", this.dataDir);
  readonly up = (...flags: readonly string[]): Promise<string> => this.trimast("up", "--detach", "--no-context", ...flags);

  async found(): Promise<void> {
    const base = { masters: ADDRESSES, nodes: 0, dashboard: "off" };
    this.at.write("c.yaml", clusterFileText({ ...base, ...WEAK }));
    await this.up("--config", "c.yaml");
    await this.trimast("snapshot", "save", "old.db");
    await this.trimast("down");
    this.at.write("c.yaml", clusterFileText({ ...base, ...strongKeys(this.at.directory), tls: { client: { auto: true } } }));
    await this.up("--config", "c.yaml");
  }

  async save(): Promise<string> {
    const file = `backup-${++this.#serial}.db`;
    await this.trimast("snapshot", "save", file);
    return file;
  }
  wipe(...masters: readonly string[]): void {
    for (const name of masters) rmSync(this.at.path(this.dataDir, name), { recursive: true });
  }
  async restart(...flags: readonly string[]): Promise<void> {
    await this.trimast("down");
    await this.up(...flags);
  }
  async restoreInPlace(file: string): Promise<void> {
    await this.trimast("down");
    this.wipe(...MASTERS);
    await this.trimast("snapshot", "restore", file).catch((error: Error) => {
      // After a rotation the backup has other keys than the directory. The refusal advises this flag.
      if (!error.message.includes("holds other keys")) throw error;
      return this.trimast("snapshot", "restore", file, "--from", this.dataDir);
    });
    await this.up();
  }
  async restoreElsewhere(file: string, ...flags: readonly string[]): Promise<void> {
    await this.trimast("down");
    this.dataDir = `d${++this.#serial}`;
    await this.trimast("snapshot", "restore", file, ...flags);
    await this.up();
  }

  /** Follows the manual's steps for recovering from a lost quorum. */
  async force(probe: () => Promise<void>): Promise<void> {
    await this.trimast("down");
    const args = [resolve("dist/trimast.js"), "master", "--name", "m1", "--force-new-cluster", "--data-dir", this.dataDir];
    const master = spawn(process.execPath, args, { cwd: this.at.directory, stdio: ["ignore", "ignore", "pipe"] });
    const ended = once(master, "close");
    let log = "";
    master.stderr.on("data", (text) => (log += text));
    await Promise.race([probe(), ended.then(() => Promise.reject(new Error(log)))]).finally(() => master.kill("SIGINT") && ended);
    for (const name of ["m2", "m3"]) await until(`${name} rejoins`, () => this.trimast("rejoin", name));
  }

  /** A rolling upgrade from a release before 0.5.0 leaves cluster.json without these fields. */
  async forgetOrigins(): Promise<void> {
    const { startedBy: _startedBy, provenance: _provenance, ...file } = this.at.clusterFile(this.dataDir);
    this.at.write(`${this.dataDir}/cluster.json`, JSON.stringify(file));
  }

  api(): MachineApi {
    const api = this.apis.get(this.dataDir) ?? new MachineApi((command) => command, this.at.path(this.dataDir, "kubeconfig"));
    this.apis.set(this.dataDir, api);
    return api;
  }
  async close(): Promise<void> {
    for (const api of this.apis.values()) await api.close();
    await this.at.close();
  }
}

export async function startUpCluster(): Promise<Subject> {
  const cluster = new UpCluster();
  const { trimast, at } = cluster;
  await cluster.found().catch((error) => cluster.close().then(() => Promise.reject(error)));
  return {
    operations: {
      up: () => cluster.restart(),
      "up --config": () => cluster.restart("--config", "c.yaml"),
      upgrade: async () => {
        await cluster.forgetOrigins();
        await trimast("restart", "--rolling");
        await trimast("finish-upgrade", "--yes");
      },
      rejoin: async () => {
        await trimast("kill", "m2");
        cluster.wipe("m2");
        await until("m2 rejoins", () => trimast("rejoin", "m2"));
      },
      force: (probe) => cluster.force(probe),
      rotate: () => trimast("rotate", "tokens", "--grace", "0s"),
      "restore in place": () => cluster.restoreInPlace("old.db"),
      "restore --from": () => cluster.restoreElsewhere("old.db", "--from", cluster.dataDir),
      "restore elsewhere": async () => cluster.restoreElsewhere(await cluster.save()),
    },
    entrances: () => [{ api: cluster.api(), dataDir: at.path(cluster.dataDir), masters: MASTERS, trimast }],
    close: () => cluster.close(),
  };
}
