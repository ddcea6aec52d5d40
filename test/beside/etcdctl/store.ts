// One store of the comparison. It fills in a line's placeholders, and takes its own IDs and times out of the output.
import type { ChildProcess } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hexId, latin1, leaseId, memberId } from "../../../src/lib/base/index.ts";
import { Writer, writeId } from "../../../src/lib/wire/index.ts";
import { rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { launchEtcd } from "../../kit/etcd-member.ts";
import { freePorts } from "../../kit/ports.ts";
import { stopProcess } from "../../kit/processes.ts";
import { until } from "../../kit/until.ts";
import { LEASES, type Line, ROOT } from "./generate.ts";

/** The IDs of a member and its cluster follow from this URL, so all stores have the same. A single member never dials it. */
const ADVERTISED_PEER_URL = "http://127.0.0.1:2380";
const ALL_KEYS = rangeRequest({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
const FIXED_LEASES = LEASES.map((id) => leaseId(BigInt(`0x${id}`)));
/** The TTLs lie far apart, because etcd lists leases in the order of their expiry. */
const TTL_STEP_SECONDS = 100_000;
const CALL_MS_MAX = 30_000;
const inTime = () => ({ deadlineMonotonicMs: performance.now() + CALL_MS_MAX });

export class Store {
  readonly folder = mkdtempSync(join(tmpdir(), "trimast-etcdctl-"));
  endpoint = "";
  /** Learners are added with the address of this server, which hangs up. */
  readonly #learnerPort = createServer((socket) => socket.destroy());
  #process: ChildProcess | undefined;
  #api!: RemoteEtcd;
  #self = 0n;
  #learner: bigint | undefined;
  #revision = 1;
  #compacted = "1";
  #hadLock = false;
  /** A watch replays the keys of earlier locks, which contain these IDs. */
  readonly #pastLeases: bigint[] = [];

  async start(command: readonly string[]): Promise<void> {
    const [clientPort, peerPort] = await freePorts(2);
    await this.#moveLearnerPort();
    this.endpoint = `http://127.0.0.1:${clientPort}`;
    const urls = { endpoint: this.endpoint, peerUrl: ADVERTISED_PEER_URL, listenPeerUrl: `http://127.0.0.1:${peerPort}` };
    const flags = [`--initial-cluster=m=${ADVERTISED_PEER_URL}`, "--bcrypt-cost=4", "--unsafe-no-fsync"];
    this.#process = launchEtcd(command, { name: "m", dataDir: join(this.folder, "data"), ...urls }, flags);
    this.#api = new RemoteEtcd({ endpoints: [this.endpoint], user: ROOT });
    const { header } = await until("the store serves", () => this.#api.range(inTime(), ALL_KEYS).catch(() => undefined));
    this.#self = header.memberId;
    await this.#restoreLeases();
  }

  async stop(): Promise<void> {
    this.#api?.close();
    this.#learnerPort.close();
    await stopProcess(this.#process);
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** etcd derives an ID from the URL and the second, and refuses the ID of a removed member. */
  async #moveLearnerPort(): Promise<void> {
    await once(this.#learnerPort.close().listen(0, "127.0.0.1"), "listening");
  }

  get #peer(): string {
    return `http://127.0.0.1:${(this.#learnerPort.address() as AddressInfo).port}`;
  }

  async prepare(line: Line): Promise<Line> {
    if (line.args.includes("--learner")) await this.#moveLearnerPort();
    if (line.raisesAlarm) await this.#api.alarm(inTime(), { action: "activate", memberId: memberId(this.#self), alarm: "nospace" });
    const values = {
      self: hexId(this.#self),
      learner: hexId(this.#learner ?? 1n),
      peer: this.#peer,
      folder: this.folder,
      compacted: this.#compacted,
    };
    const fill = (text: string): string =>
      text
        .replace(/<revision-(\d+)>/g, (_, back: string) => String(Math.max(1, this.#revision - Number(back))))
        .replace(/<(self|learner|peer|folder|compacted)>/g, (_, name: keyof typeof values) => values[name]);
    return { ...line, args: line.args.map(fill), input: fill(line.input ?? ""), env: { ETCDCTL_ENDPOINTS: this.endpoint, ...line.env } };
  }

  /** Returns the output without what may differ between two stores, and a digest of the store's content. */
  async conclude(line: Line, stdout: string): Promise<{ readonly stdout: string; readonly state: string }> {
    const { leases, strays } = await this.#restoreLeases();
    const { members } = await this.#api.memberList(inTime(), { linearizable: false });
    const learners = [this.#learner, members.find(({ isLearner }) => isLearner)?.id];
    this.#learner = learners[1];
    this.#compacted = /^compacted revision (\d+)/.exec(stdout)?.[1] ?? this.#compacted;
    const pastLeases = line.args[0] === "watch" ? this.#pastLeases : [];
    this.#pastLeases.push(...strays);
    const ids = [...strays, ...pastLeases, ...learners.filter((id) => id !== undefined)];
    const local = { "<endpoint>": this.endpoint, "<peer>": this.#peer, "<folder>": this.folder };
    const masked = Object.entries(local).reduce((text, [name, value]) => text.replaceAll(value, name), ids.reduce(maskId, stdout));
    this.#hadLock ||= line.args[0] === "lock" || (line.args[0] === "elect" && line.args[1] !== "-l");
    const normalized = maskMeasurements(line, this.#hadLock ? maskHash(line, masked) : masked);
    const state = [await this.#readContent(), leases, members.length];
    return {
      stdout: learners.some(Boolean) && line.args.some((arg) => arg.startsWith("membe")) ? ignoreOrder(normalized) : normalized,
      state: createHash("sha256").update(JSON.stringify(state)).digest("hex").slice(0, 8),
    };
  }

  /** Revokes the leases that a command has granted, before they can expire at different moments, and grants the fixed ones again. */
  async #restoreLeases(): Promise<{ readonly leases: readonly string[]; readonly strays: readonly bigint[] }> {
    const { leases } = await this.#api.leaseLeases(inTime());
    const strays = leases.filter((id) => !FIXED_LEASES.includes(id));
    const describe = async (id: (typeof leases)[number]): Promise<string> => {
      const { grantedTtl, keys } = await this.#api.leaseTimeToLive(inTime(), { id, keys: true });
      return `${grantedTtl} ${keys.length}`;
    };
    const described = await Promise.all(strays.map(describe));
    for (const id of strays) await this.#api.leaseRevoke(inTime(), id);
    for (const [i, id] of FIXED_LEASES.entries())
      if (!leases.includes(id)) await this.#api.leaseGrant(inTime(), { id, ttl: (i + 1) * TTL_STEP_SECONDS });
    // `elect -l` of etcdctl grants a lease that it never uses.
    return {
      leases: [...FIXED_LEASES.filter((id) => leases.includes(id)).map(hexId), ...described.filter((text) => text !== "60 0")],
      strays,
    };
  }

  async #readContent(): Promise<unknown> {
    const { auth } = this.#api;
    const [{ header, kvs }, { users }, { roles }, { enabled }] = await Promise.all([
      this.#api.range(inTime(), ALL_KEYS),
      auth.userList(inTime()),
      auth.roleList(inTime()),
      auth.status(inTime()),
    ]);
    this.#revision = header.revision;
    const permissionsOf = async (role: string) =>
      (await auth.roleGet(inTime(), role)).permissions.map(({ key, rangeEnd, ...rest }) => [latin1(key), latin1(rangeEnd), rest]);
    return [
      header.revision,
      kvs.map((kv) => [latin1(kv.key), latin1(kv.value), kv.createRevision, kv.modRevision, kv.version, hexId(kv.lease)]),
      enabled,
      await Promise.all(users.map(async (user) => [user, (await auth.userGet(inTime(), user)).roles])),
      await Promise.all(roles.map(async (role) => [role, await permissionsOf(role)])),
    ];
  }
}

function maskId(text: string, id: bigint): string {
  const hex = hexId(id);
  const spellings = [hex.padStart(16, "0"), hex, String(id), latin1(writeId(Writer.create(), id).finish())];
  return spellings.reduce((masked, spelling) => masked.replaceAll(spelling, "<id>"), text);
}

/** Members are listed by their IDs, and a learner's ID comes from the clock. Its length also changes the padding and protobuf's lengths. */
const ignoreOrder = (text: string): string =>
  (text.match(/[\w<>:/.=-]{2,}/g) ?? [])
    .map((word) => word.replace(/^.(?=<)/, ""))
    .toSorted()
    .join(" ");

const collapseTable = (text: string): string => text.replace(/(\xe2\x94\x80)+/g, "-").replace(/ +/g, " ");

const maskHash = ({ args }: Line, text: string): string =>
  args.some((arg) => arg.startsWith("hashk")) ? collapseTable(text.replace(/(?<!\d)\d{6,10}(?!\d)/g, "<hash>")) : text;

function maskMeasurements({ args }: Line, text: string): string {
  const has = (word: string): boolean => args.some((arg) => arg.length >= word.length - 1 && word.startsWith(arg));
  if (has("timetolive")) return sortLeaseKeys(text.replace(/(remaining\(|"ttl":|"TTL" : )\d+/g, "$1<n>"));
  // Go's protobuf varies this space from build to build, on purpose.
  if (has("alarm")) return text.replace("  alarm:", " alarm:");
  if (has("defrag") || has("health")) return collapseTable(text.replace(/[\d.]+(\xc2\xb5s|ms|s)\b/g, "<time>"));
  if (!has("endpoint") || !has("status")) return text;
  // The sizes and the log of Trimast's store are its own.
  const named = text
    .replace(/("(dbSize|dbSizeInUse|raftIndex|raftAppliedIndex)" ?: ?)\d+/gi, "$1<n>")
    .replace(/[\d.]+ [kMG]?B|-?\d+%/g, "<size>");
  return collapseTable(named).replace(/(false(?:,| \xe2\x94\x82) \d+)(?:(?:,| \xe2\x94\x82) \d+){2}/, "$1 <indexes>");
}

/** etcd lists the keys of a lease in the order of a Go map. */
const sortLeaseKeys = (text: string): string =>
  text.replace(/(?<=attached keys\(\[|"keys":\[|"GrantedTTL" : \d+\n).*/s, (keys) => [...keys].toSorted().join(""));
