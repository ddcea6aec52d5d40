import { encodeJson, type Family, type Random } from "../../../lib/base/index.ts";
import type { Clock, Log, Soon } from "../../../lib/host/index.ts";
import { ConfiguredServer, type ServerAt } from "../webhooks/index.ts";
import { Batches, type BatchSettings } from "./batches.ts";
import { AuditFile, type Rotation } from "./file.ts";
import { BLOCKED_MS_MAX, CLOSING_MS_MAX } from "./limits.ts";
import { AuditMeasures } from "./measures.ts";
import type { Level, Policy } from "./policy.ts";
import { Sender } from "./sender.ts";

export interface AuditWebhook {
  readonly at: ServerAt;
  /** As kube-apiserver's --audit-webhook-mode. `blocking`: responses wait for the webhook; `blocking-strict`: what it does not take is refused. */
  readonly mode: "batch" | "blocking" | "blocking-strict";
  /** Before the second attempt. */
  readonly backoffMs: number;
  readonly batches: BatchSettings;
}
export interface AuditorParts {
  readonly policy: Policy;
  /** Each event is written as one line to this file, or passed to this function. If it is undefined, there is no audit log. */
  readonly file: string | ((line: string) => void) | undefined;
  readonly rotation?: Rotation;
  readonly webhook: AuditWebhook | undefined;
  readonly clock: Clock;
  readonly log: Log;
  readonly random: Pick<Random, "below">;
}
/** Where the events of requests go. */
export interface AuditParts {
  readonly policy: Policy;
  readonly nowMs: () => number;
  /** False: the event is lost, and a request that is only beginning must not go on. */
  write(event: object): Soon<boolean>;
  /** A request was judged by the policy. */
  judged?(level: Level): void;
  /** A request was refused because it could not be recorded. */
  rejected?(): void;
}

/** Gives each event to a file, and to a webhook where there is one. */
export class Auditor implements AuditParts {
  readonly policy: Policy;
  readonly #clock: Clock;
  readonly #measures: AuditMeasures;
  readonly #file: Pick<AuditFile, "add" | "close">;
  readonly #mode: AuditWebhook["mode"] | undefined;
  readonly #sender: Sender | undefined;
  readonly #batches: Batches | undefined;

  constructor({ policy, file, rotation, webhook, clock, log, random }: AuditorParts) {
    this.policy = policy;
    this.#clock = clock;
    const measures = new AuditMeasures({ clock, log });
    this.#measures = measures;
    this.#file =
      typeof file === "string" ? new AuditFile(file, measures, rotation) : { add: (event) => file?.(`${event}\n`), close: async () => {} };
    if (webhook === undefined) return;
    const { at, mode, backoffMs, batches } = webhook;
    const sender = new Sender({ server: new ConfiguredServer(at), backoffMs, clock, random, measures });
    this.#mode = mode;
    this.#sender = sender;
    if (mode === "batch") this.#batches = new Batches({ ...batches, clock, measures, send: (events) => sender.send(events) });
  }
  readonly nowMs = (): number => this.#clock.wallMs();

  write(event: object): Soon<boolean> {
    const text = encodeJson(event);
    this.#measures.event();
    this.#file.add(text);
    this.#batches?.add(text);
    if (this.#sender === undefined || this.#mode === "batch") return true;
    const sent = this.#within(BLOCKED_MS_MAX, this.#sender.send([text]));
    return this.#mode === "blocking" ? sent.then(() => true) : sent;
  }
  judged(level: Level): void {
    this.#measures.request(level);
  }
  rejected(): void {
    this.#measures.rejected();
  }
  families(): readonly Family[] {
    return this.#measures.families();
  }
  /** Resolves when all events are where they go, or lost. */
  async close(): Promise<void> {
    this.#sender?.close();
    const sent = this.#batches && this.#within(CLOSING_MS_MAX, this.#batches.close());
    await Promise.all([this.#file.close(), sent]);
  }
  /** False, too, when the time is over. */
  #within(ms: number, work: Promise<boolean>): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = this.#clock.after(ms, () => resolve(false));
      work.then((isDone) => {
        timer.cancel();
        resolve(isDone);
      });
    });
  }
}
