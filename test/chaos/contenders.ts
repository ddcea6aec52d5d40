// Two members in separate containers contend for one directory under writes, with pauses and kills at random moments.
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Random, seededRandom } from "../../src/lib/base/index.ts";
import { Container } from "../kit/container.ts";
import { until } from "../kit/until.ts";
import { buildPreviousRelease } from "../promises/upgrade/previous-release.ts";

const EXIT_LOCKED = 5;
const CALL_MS_MAX = 10_000;
/** Runs a command in a container whose program flock cannot be executed. */
export const WITHOUT_FLOCK = ["sh", "-c", 'mount --bind /dev/null /usr/bin/flock && exec "$@"', "-"];
/** Runs a command in a container that has no writable temporary folder. */
export const WITHOUT_SCRATCH = ["sh", "-c", 'mount -t tmpfs -o ro none /dev/shm && TMPDIR=/dev/shm exec "$@"', "-"];
/** In "current", no member has the program flock. In "previous", every other member is of the previous release. */
export const MIXES = ["current", "previous"] as const;
const base64 = (text: string): string => Buffer.from(text).toString("base64");

interface Member {
  readonly container: Container;
  readonly socket: string;
  readonly log: string;
}
export interface ContendersReport {
  acknowledged: number;
  /** How often the newcomer refused, and how often it got the directory after the owner's end. */
  refused: number;
  tookOver: number;
  readonly wrong: string[];
}
export interface ContendersOptions {
  readonly seed: number;
  readonly rounds: number;
  readonly program?: string | undefined;
  readonly mix: (typeof MIXES)[number];
  readonly progress?: (line: string) => void;
}

function call({ socket }: Member, path: string, body: object): Promise<{ header?: object; kvs?: { key: string }[] }> {
  return new Promise((done, fail) => {
    const outgoing = request({ socketPath: socket, path, method: "POST", signal: AbortSignal.timeout(CALL_MS_MAX) }, (response) => {
      response
        .toArray()
        .then((parts) => done(JSON.parse(Buffer.concat(parts).toString())))
        .catch(fail);
    });
    outgoing.on("error", fail).end(JSON.stringify(body));
  });
}
const put = (member: Member, key: string): Promise<boolean> =>
  call(member, "/v3/kv/put", { key: base64(key), value: base64("x") }).then(
    ({ header }) => header !== undefined,
    () => false,
  );

function hasOpenedData({ container }: Member, folder: string): boolean {
  const table = `/proc/${container.pid}/fd`;
  return container.hasEnded || readdirSync(table).some((fd) => readlinkSync(join(table, fd)).startsWith(folder));
}

class Contest {
  readonly #directory = mkdtempSync(join(tmpdir(), "trimast-contenders-"));
  readonly #members: Member[] = [];
  readonly #acknowledged = new Set<string>();
  readonly #random: Random;
  readonly #program: string;
  readonly #mix: ContendersOptions["mix"];
  readonly report: ContendersReport = { acknowledged: 0, refused: 0, tookOver: 0, wrong: [] };
  #keys = 0;

  constructor({ seed, program = "dist/trimast.js", mix }: ContendersOptions) {
    this.#mix = mix;
    this.#random = seededRandom(seed);
    this.#program = resolve(program);
  }

  /** The two releases meet with the record lock alone, with `flock` alone, or with both. */
  #chooseProgram(): readonly string[] {
    const current = [process.execPath, this.#program];
    if (this.#mix === "current") return [...WITHOUT_FLOCK, ...current];
    if (this.#members.length % 2 === 1) return current;
    const wrapper = [[], WITHOUT_FLOCK, WITHOUT_SCRATCH][this.#random.below(3)] ?? [];
    return [...wrapper, process.execPath, buildPreviousRelease().program];
  }

  async launch(): Promise<Member> {
    const [socket = "", log = ""] = ["sock", "log"].map((suffix) => join(this.#directory, `${this.#members.length}.${suffix}`));
    const urls = ["--listen-client-urls", `unix://${socket}`, "--advertise-client-urls", "http://127.0.0.1:2379"];
    const command = [...this.#chooseProgram(), "etcd", "--data-dir", join(this.#directory, "data"), ...urls];
    const member = { container: await Container.start(command, log), socket, log };
    this.#members.push(member);
    return member;
  }

  /** Resolves with false if the member ends instead. */
  async serves(member: Member): Promise<boolean> {
    await until("the member serves or ends", async () => member.container.hasEnded || put(member, "probe"));
    return !member.container.hasEnded;
  }

  async #writeUntilEnded(member: Member, isOver: () => boolean): Promise<void> {
    while (!isOver() && !member.container.hasEnded) {
      const key = `k/${this.#keys++}`;
      if (await put(member, key)) this.#acknowledged.add(key);
      else await sleep(10);
    }
  }

  async #disturb(owner: Member, newcomer: Member): Promise<void> {
    const random = this.#random;
    // Most rounds aim at the moments after the newcomer has first touched the store, because a purely random one would rarely hit them.
    const store = join(this.#directory, "data", "member", "");
    if (random.chance(3, 4)) await until("the newcomer opens the data", () => hasOpenedData(newcomer, store), { everyMs: 1 });
    await sleep(random.below(random.chance(2, 3) ? 30 : 600));
    if (random.chance(3, 4)) newcomer.container.signal("SIGSTOP");
    await sleep(random.below(300));
    if (random.chance(1, 4)) {
      owner.container.signal("SIGSTOP");
      newcomer.container.signal("SIGCONT");
      await sleep(random.below(400));
      owner.container.signal("SIGCONT");
      await sleep(random.below(100));
    }
    owner.container.signal(random.chance(3, 4) ? "SIGKILL" : "SIGTERM");
    if (random.chance(1, 2)) await owner.container.exitCode();
    newcomer.container.signal("SIGCONT");
    await owner.container.exitCode();
  }

  /** Returns the next owner, or undefined if no member starts any more. */
  async round(owner: Member): Promise<Member | undefined> {
    let isOver = false;
    const newcomer = await this.launch();
    // Both get writes, so that two simultaneous owners would be noticed too.
    const writers = [owner, newcomer].map((member) => this.#writeUntilEnded(member, () => isOver));
    await this.#disturb(owner, newcomer).finally(() => {
      isOver = true;
    });
    await Promise.all(writers);
    if (await this.serves(newcomer)) {
      this.report.tookOver++;
      return newcomer;
    }
    this.report.refused++;
    if ((await newcomer.container.exitCode()) !== EXIT_LOCKED) this.report.wrong.push(`a wrong refusal: ${lastLines(newcomer)}`);
    const next = await this.launch();
    if (await this.serves(next)) return next;
    this.report.wrong.push(`alone on the directory, a member does not start: ${lastLines(next)}`);
    return undefined;
  }

  async checkKeys(owner: Member): Promise<void> {
    const { kvs = [] } = await call(owner, "/v3/kv/range", { key: base64("k/"), range_end: base64("k0"), keys_only: true });
    const present = new Set(kvs.map(({ key }) => Buffer.from(key, "base64").toString()));
    const lost = [...this.#acknowledged].filter((key) => !present.has(key));
    if (lost.length > 0) this.report.wrong.push(`${lost.length} acknowledged writes are lost, such as ${lost[0]}`);
    this.report.acknowledged = this.#acknowledged.size;
  }

  async close(): Promise<void> {
    await Promise.all(this.#members.map(({ container }) => container.kill()));
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

const lastLines = ({ log }: Member): string => readFileSync(log, "utf8").trimEnd().split("\n").slice(-3).join("\n");

export async function runContenders(options: ContendersOptions): Promise<ContendersReport> {
  const contest = new Contest(options);
  try {
    let owner: Member | undefined = await contest.launch();
    if (!(await contest.serves(owner))) throw new Error(`the first member does not start: ${lastLines(owner)}`);
    for (let round = 1; round <= options.rounds && owner !== undefined && contest.report.wrong.length === 0; round++) {
      owner = await contest.round(owner);
      if (owner !== undefined) await contest.checkKeys(owner);
      options.progress?.(`round ${round}: ${JSON.stringify(contest.report)}`);
    }
    return contest.report;
  } finally {
    await contest.close();
  }
}
