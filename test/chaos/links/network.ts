import { type ChildProcess, execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { clusterFlag, launchEtcd } from "../../kit/etcd-member.ts";
import { until } from "../../kit/until.ts";
import { isIsolated } from "../sick/isolated.ts";
import { Links } from "../sick/relays.ts";

export const MEMBERS = [0, 1, 2];
/** Packets go from the first member to the second. */
export type Direction = readonly [from: number, to: number];
export type Verdict = "drop" | "reject";

const PEER_PORT = 2380;
const PORT_BEHIND_RELAY = 2390;
const FIRST_GROUP = 61_000;
const STATUS_MS_MAX = 3_000;

const hostOf = (member: number): string => `127.0.1.${member + 1}`;
export const groupOf = (member: number): number => FIRST_GROUP + member;
export const nameOf = (member: number): string => `m${member + 1}`;
export const clientUrlOf = (member: number): string => `http://${hostOf(member)}:2379`;
export const peerUrlOf = (member: number): string => `http://${hostOf(member)}:${PEER_PORT}`;
export const bothWays = (member: number, peers: readonly number[]): readonly Direction[] =>
  peers.flatMap((peer): Direction[] =>
    peer === member
      ? []
      : [
          [member, peer],
          [peer, member],
        ],
  );

const nft = (script: string): void => void execFileSync("nft", [script]);

/** Runs three members on loopback. Each has its own Unix group, by which nftables knows the connections that it opens. */
export class Network {
  readonly directory = mkdtempSync(join(tmpdir(), "trimast-links-"));
  readonly stores = MEMBERS.map((member) => new RemoteEtcd({ endpoints: [clientUrlOf(member)] }));
  readonly #relays = new Links();
  readonly #listenPort: number;
  readonly #children: ChildProcess[] = [];

  /** A relay acknowledges packets itself, so firewall rules are played without one. */
  constructor(path: "direct" | "relayed") {
    if (!isIsolated) throw new Error("firewall rules need a network namespace of their own");
    // A member refuses a local peer whose socket it cannot find, so only connections to a relay get another source address.
    const translate = (member: number): string => (path === "relayed" ? `snat to ${hostOf(member)}` : "");
    const sources = MEMBERS.map((at) => `meta skgid ${groupOf(at)} tcp dport ${PEER_PORT} ct mark set ${groupOf(at)} ${translate(at)};`);
    nft(`table ip links { chain sources { type nat hook postrouting priority 100; ${sources.join(" ")} }; }`);
    nft("add chain ip links faults { type filter hook input priority 0; }");
    this.#listenPort = path === "relayed" ? PORT_BEHIND_RELAY : PEER_PORT;
    for (const member of path === "relayed" ? MEMBERS : []) {
      this.#relays.ids.set(hostOf(member), member);
      this.#relays.relay(member, PEER_PORT, PORT_BEHIND_RELAY, hostOf(member));
    }
    process.once("exit", this.#kill);
  }

  listenUrlOf(member: number): string {
    return `http://${hostOf(member)}:${this.#listenPort}`;
  }

  /** `command` is etcd or `trimast etcd`. */
  startEtcd(command: readonly string[]): void {
    const all = MEMBERS.map((member) => ({
      name: nameOf(member),
      dataDir: join(this.directory, nameOf(member)),
      endpoint: clientUrlOf(member),
      peerUrl: peerUrlOf(member),
      listenPeerUrl: this.listenUrlOf(member),
    }));
    this.#children.push(...all.map((member, at) => launchEtcd(command, member, clusterFlag(all), { gid: groupOf(at) })));
  }

  signal(member: number, signal: NodeJS.Signals): void {
    this.#children[member]?.kill(signal);
  }

  block(directions: readonly Direction[], verdict: Verdict): void {
    // The firewall's own resets must pass.
    const action = verdict === "drop" ? "drop" : "tcp flags & rst == 0 reject with tcp reset";
    const connection = (dialer: number, listener: number) => `ct mark ${groupOf(dialer)} ct original ip daddr ${hostOf(listener)}`;
    const packets = directions.flatMap(([from, to]) => [
      `${connection(from, to)} ct direction original`,
      `${connection(to, from)} ct direction reply`,
    ]);
    nft(packets.map((match) => `add rule ip links faults ${match} ${action}`).join("; "));
  }

  delay(directions: readonly Direction[], delayMs: number): void {
    for (const direction of directions) this.#relays.delays.set(direction.join(">"), delayMs);
  }

  heal(): void {
    nft("flush chain ip links faults");
    this.#relays.delays.clear();
  }

  /** Waits until all members agree on a leader. */
  findLeader() {
    return until("all members know one leader", async () => {
      const deadlineMonotonicMs = performance.now() + STATUS_MS_MAX;
      const statuses = await Promise.all(this.stores.map((store) => store.status({ deadlineMonotonicMs })));
      const ids = statuses.map(({ header }) => header.memberId);
      const leader = statuses.findIndex(({ header }) => statuses.every((other) => other.leader === header.memberId));
      return leader >= 0 && { leader, ids, term: statuses[leader]?.raftTerm };
    });
  }

  async stop(): Promise<void> {
    const exits = this.#children
      .filter(({ exitCode, signalCode }) => (exitCode ?? signalCode) === null)
      .map((child) => once(child, "exit"));
    process.removeListener("exit", this.#kill);
    this.#kill();
    await Promise.all(exits);
    for (const store of this.stores) store.close();
    this.#relays.close();
    nft("delete table ip links");
  }

  readonly #kill = (): void => {
    for (const child of this.#children) child.kill("SIGKILL");
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 10 });
  };
}
