import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { EtcdApi } from "../../../src/store/etcd/api/index.ts";
import { has, startRealEtcd } from "../../kit/etcd.ts";
import { freePorts } from "../../kit/ports.ts";
import { putOf } from "../requests.ts";
import { type Campaign, subjectIn } from "./cluster.ts";
import { filesIn } from "./files.ts";
import { ask, soon } from "./ledger.ts";
import { type Subject, waitFor } from "./subject.ts";

export type Command = "restore" | "import";
const SOURCE = { keys: 200, valueBytes: 2_000 };
const KILLS_IN_A_ROW_MAX = 5;

/** The arguments that name a backup or a directory of etcd, and the hash of what is in it. */
interface Source {
  readonly args: readonly string[];
  readonly hash: number;
}

async function fill(api: EtcdApi): Promise<number> {
  const values = Array.from({ length: SOURCE.keys }, (_, n) => Buffer.alloc(SOURCE.valueBytes, `${n} `));
  await Promise.all(values.map((value, n) => api.put({}, putOf(`key/${n}`, value))));
  return (await api.hashKv({}, 0)).hash;
}

/** Interrupts `snapshot restore` and `import`, on a directory of their own. */
export class Restores {
  readonly #campaign: Campaign;
  readonly #folder: string;
  readonly #target: Subject;
  readonly #flags: readonly string[];
  readonly #sources = new Map<Command, Source>();

  private constructor(campaign: Campaign, folder: string, [port = 0, peerPort = 0]: readonly number[]) {
    this.#campaign = campaign;
    this.#folder = folder;
    this.#target = subjectIn(campaign, { folder, name: "target", port });
    const master = `    - { name: m1, client: "127.0.0.1:${port}", peer: "127.0.0.1:${peerPort}" }`;
    const lines = ["apiVersion: trimast.dev/v1alpha1", "kind: Cluster", "metadata: { name: restored }", "spec:", "  masters:", master, ""];
    writeFileSync(join(folder, "cluster.yaml"), lines.join("\n"));
    this.#flags = ["--config", join(folder, "cluster.yaml"), "--name", "m1", "--data-dir", this.#target.directory];
  }

  static async create(campaign: Campaign, folder: string): Promise<Restores> {
    mkdirSync(folder, { recursive: true });
    return new Restores(campaign, folder, await freePorts(2));
  }

  /** An import needs a directory that a real etcd wrote. */
  static readonly commands = (): readonly Command[] => (has("etcd") ? ["restore", "import"] : ["restore"]);

  /** After each kill, a master must refuse to start or serve all the data, and repeating the command must finish the work. */
  async interrupt(command: Command): Promise<void> {
    const { steps, random } = this.#campaign;
    const target = this.#target;
    const source = this.#sources.get(command) ?? (await (command === "restore" ? this.#makeBackup() : this.#makeEtcdDirectory()));
    this.#sources.set(command, source);
    rmSync(target.directory, { recursive: true, force: true });
    for (let attempt = 0; ; attempt++) {
      target.plan(command, attempt < KILLS_IN_A_ROW_MAX ? steps.choose(command, random) : undefined);
      target.spawn([...source.args, ...this.#flags], command);
      await target.ended();
      const { state } = target;
      if (state.kind === "exited" && state.status !== 0) throw target.violation(`${command} fails at attempt ${attempt + 1}`);
      // Before the first file is written, nothing tells this directory from that of a new cluster.
      if (state.kind === "killed" && filesIn(target.directory).length === 0) continue;
      const hash = await this.#serve(async (api) => (await api.hashKv(soon(), 0)).hash);
      if (hash === source.hash) return;
      if (hash !== undefined) throw target.violation(`serves other data than the source has, after ${command} was ${state.kind}`);
      if (state.kind !== "killed") throw target.violation(`does not start after a complete ${command}`);
    }
  }

  /** Starts a master on the directory. Returns undefined if it refuses. */
  async #serve<T>(use: (api: EtcdApi) => Promise<T>): Promise<T | undefined> {
    const target = this.#target;
    target.plan(undefined);
    target.spawn(["master", ...this.#flags]);
    let result: T | undefined;
    await waitFor("the restored member serves or refuses", async () => {
      if (await target.serves()) result = await ask(target.endpoint, use);
      return result !== undefined || !target.isRunning;
    });
    await target.stop("SIGKILL");
    return result;
  }

  async #makeBackup(): Promise<Source> {
    const file = join(this.#folder, "backup.db");
    rmSync(this.#target.directory, { recursive: true, force: true });
    const hash = await this.#serve(async (api) => {
      const filled = await fill(api);
      const chunks: Uint8Array[] = [];
      for await (const { blob } of api.snapshot({})) chunks.push(blob);
      writeFileSync(file, Buffer.concat(chunks));
      return filled;
    });
    if (hash === undefined) throw this.#target.violation("does not start on a new directory");
    return { args: ["snapshot", "restore", file], hash };
  }

  async #makeEtcdDirectory(): Promise<Source> {
    const directory = join(this.#folder, "etcd");
    const etcd = await startRealEtcd("etcd", directory);
    try {
      return { args: ["import", directory], hash: await fill(etcd.api) };
    } finally {
      await etcd.kill();
    }
  }

  stop(): Promise<void> {
    return this.#target.stop("SIGKILL");
  }
}
