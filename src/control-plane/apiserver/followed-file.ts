import { CounterVec, type Family, gauge, type Labels } from "../../lib/base/index.ts";
import { type Clock, DelayedTask, type Log, type Soon } from "../../lib/host/index.ts";
import { hashOf } from "./encryption/index.ts";
import { type ApiServerIdentity, leaseNameOf } from "./identity/index.ts";

/** Between two looks at a file. Ours; kube-apiserver looks once a minute, and when the kernel tells of a change. */
const LOOK_MS = 2_000;
/** A file that was refused is tried again after this time: what it refers to may be there by then. Source: Kubernetes. */
const AGAIN_MS = 60_000;

interface FollowedFileParts {
  /** As metrics and the log name it. */
  readonly kind: "authentication" | "authorization" | "encryption" | "manifest_admission";
  /** These labels distinguish the metrics of several files of one kind. */
  readonly labels?: Labels;
  /** For the log. */
  readonly path: string;
  readonly read: () => string;
  /** What the API began with. */
  readonly text: string;
  /** Goes on with another text. Throws, or rejects, if that is not possible: the one before stays in force. */
  readonly use: (text: string) => Soon<void>;
  readonly identity: ApiServerIdentity;
  readonly clock: Clock;
  readonly log: Log;
}

/** A file with settings of the API that may change while it runs. */
export class FollowedFile {
  readonly #x: FollowedFileParts;
  readonly #apiServer: string;
  readonly #looking: DelayedTask;
  readonly #reloads = new CounterVec(2);
  readonly #times = new Map<string, number>();
  #used: string;
  /** At the last look. */
  #seen: string | undefined;
  #refused: { readonly text: string; readonly untilMs: number } | undefined;

  constructor(parts: FollowedFileParts) {
    this.#x = parts;
    this.#apiServer = hashOf(leaseNameOf(parts.identity));
    this.#used = parts.text;
    this.#looking = new DelayedTask({
      clock: parts.clock,
      rerunDelayMs: LOOK_MS,
      run: async () => {
        await this.#look();
        return false;
      },
      onError: () => {},
    });
  }
  start(): void {
    this.#looking.scheduleAfter(LOOK_MS);
  }
  stop(): void {
    this.#looking.stop();
  }

  async #look(): Promise<void> {
    const { clock, read, use } = this.#x;
    const text = readOr(read);
    // A file that is still being written differs from one look to the next.
    const isWhole = text === this.#seen;
    this.#seen = text;
    if (!isWhole || text === this.#used) return;
    if (this.#refused?.text === text && clock.monotonicMs() < this.#refused.untilMs) return;
    try {
      await use(text === "" ? read() : text);
      this.#used = text;
      this.#refused = undefined;
      this.#told("success");
    } catch (error) {
      this.#refused = { text, untilMs: clock.monotonicMs() + AGAIN_MS };
      this.#told("failure", (error as Error).message);
    }
  }
  #told(status: "success" | "failure", why?: string): void {
    const { kind, path, log, clock } = this.#x;
    this.#reloads.add(status, () => this.#labels(status));
    this.#times.set(status, clock.wallMs() / 1_000);
    if (why === undefined) log.info(`the configuration of ${kind} has changed and is used`, { file: path });
    else log.error(`the new configuration of ${kind} cannot be used: the one before stays`, { file: path, why });
  }
  #labels(status: string) {
    return { status, ...this.#x.labels, apiserver_id_hash: this.#apiServer };
  }

  families(): readonly Family[] {
    const prefix = `apiserver_${this.#x.kind}_config_controller_`;
    const times = [...this.#times].map(([status, seconds]) => [this.#labels(status), seconds] as const);
    return [
      this.#reloads.family(`${prefix}automatic_reloads_total`, "How often the file changed, by what came of it."),
      gauge(`${prefix}automatic_reload_last_timestamp_seconds`, "When the file last changed, by what came of it.", times),
      gauge(`${prefix}last_config_info`, "The configuration that is used, by its hash.", [
        [{ ...this.#x.labels, apiserver_id_hash: this.#apiServer, hash: hashOf(this.#used) }, 1],
      ]),
    ];
  }
}

/** A file that is away is as good as an empty one: `use` reads it again, and says why it fails. */
function readOr(read: () => string): string {
  try {
    return read();
  } catch {
    return "";
  }
}
