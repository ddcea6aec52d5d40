import { execFile, execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { assertDefined } from "../../../src/lib/base/index.ts";
import { PROGRAM, TestApi } from "../../kit/api.ts";
import { runCommand } from "../../kit/commands.ts";
import { nodeOptionsWith } from "../../kit/node-options.ts";
import { until } from "../../kit/until.ts";
import { BEAT, CONFIG_MAPS } from "../sick/clients.ts";
import { clientUrlOf, groupOf, MEMBERS, Network, nameOf, peerUrlOf } from "./network.ts";

const LEASES = ["kube-controller-manager", "kube-scheduler"];
const COMMAND_MS_MAX = 60_000;

/** The holder runs the controllers, and is a follower. */
export type Roles = Readonly<Record<"leader" | "holder" | "third", number>>;

interface Status {
  readonly code: number | null;
  readonly verdict: string;
  readonly quorum: { readonly up: number; readonly canLose: number; readonly leader: string | null; readonly term: number };
  readonly members: readonly { readonly name: string; readonly sickness?: string }[];
  readonly links: readonly { readonly from: string; readonly to: string; readonly kind: string }[];
  readonly problems: readonly { readonly what: string }[];
}
interface LeaseSpec {
  readonly holderIdentity: string;
  readonly leaseTransitions?: number;
}

export const apiUrlOf = (member: number): string => `https://127.0.0.1:${6444 + member}`;

/** Three whole masters, with the API and the controllers, on a network whose links can really fail. */
export class Masters {
  readonly network: Network;
  readonly api: TestApi;

  private constructor(network: Network, api: TestApi) {
    this.network = network;
    this.api = api;
    process.prependOnceListener("exit", this.#down);
  }

  static async start(path: "direct" | "relayed"): Promise<Masters> {
    const network = new Network(path);
    const [config, dataDir] = [join(network.directory, "cluster.yaml"), join(network.directory, "data")];
    const masters = MEMBERS.map((member) => ({
      name: nameOf(member),
      client: clientUrlOf(member),
      peer: network.listenUrlOf(member),
      advertisePeer: peerUrlOf(member),
      apiserver: new URL(apiUrlOf(member)).host,
    }));
    const spec = { front: "127.0.0.1:6443", masters };
    writeFileSync(config, JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", metadata: { name: "links" }, spec }));
    const env = {
      ...process.env,
      NODE_OPTIONS: nodeOptionsWith(`--require ${JSON.stringify(resolve("test/chaos/links/own-group.cjs"))}`),
      GROUPS_OF_MASTERS: JSON.stringify(Object.fromEntries(MEMBERS.map((member) => [nameOf(member), groupOf(member)]))),
    };
    const up = ["up", "--detach", "--no-context", "--nodes", "0", "--config", config, "--data-dir", dataDir];
    await promisify(execFile)(process.execPath, [PROGRAM, ...up], { env });
    const started = new Masters(network, TestApi.of(dataDir));
    await started.api.request("POST", CONFIG_MAPS, BEAT);
    return started;
  }

  stop(): Promise<void> {
    process.removeListener("exit", this.#down);
    this.#down();
    return this.network.stop();
  }

  readonly #down = (): void => {
    execFileSync(process.execPath, [PROGRAM, "down", "--data-dir", this.api.directory], { stdio: "ignore" });
  };

  async status(): Promise<Status> {
    const args = ["status", "-o", "json", "--data-dir", this.api.directory];
    const { code, stdout } = await runCommand({ program: PROGRAM, args, timeoutMs: COMMAND_MS_MAX });
    return { code, ...JSON.parse(stdout) };
  }

  leases(): Promise<readonly LeaseSpec[]> {
    const read = async (name: string): Promise<LeaseSpec | undefined> =>
      JSON.parse((await this.api.request("GET", `/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${name}`)).text).spec;
    return Promise.all(LEASES.map((name) => until(`the Lease ${name} exists`, () => read(name))));
  }

  /** Waits for a healthy cluster, and moves the Raft leadership away from the master with the controllers. */
  arrangeRoles(): Promise<Roles> {
    return until("the cluster is healthy, and a follower runs the controllers", async () => {
      const { problems } = await this.status();
      if (problems.length > 0) throw new Error(JSON.stringify(problems));
      const [{ leader, ids }, [lease]] = await Promise.all([this.network.findLeader(), this.leases()]);
      const holder = MEMBERS.findIndex((member) => nameOf(member) === lease?.holderIdentity);
      const third = assertDefined(
        MEMBERS.find((member) => member !== leader && member !== holder),
        "a third member",
      );
      if (holder === leader) await this.network.stores[leader]?.moveLeader({}, assertDefined(ids[third], "its ID"));
      return holder >= 0 && holder !== leader && { leader, holder, third };
    });
  }
}
