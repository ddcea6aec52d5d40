import type { Random } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import type { ConfiguredServer } from "../webhooks/index.ts";
import { ANSWER_BYTES_MAX, ATTEMPTS_MAX, BACKOFF_FACTOR, JITTER_PERCENT, SEND_MS_MAX } from "./limits.ts";
import type { AuditMeasures } from "./measures.ts";

export interface SenderParts {
  readonly server: Pick<ConfiguredServer, "post">;
  /** Before the second attempt. */
  readonly backoffMs: number;
  readonly clock: Pick<Clock, "after">;
  readonly random: Pick<Random, "below">;
  readonly measures: AuditMeasures;
}

/** Sends events to a webhook, and again if it fails. */
export class Sender {
  readonly #x: SenderParts;
  readonly #pauses = new Set<() => void>();
  #isClosing = false;
  constructor(parts: SenderParts) {
    this.#x = parts;
  }

  /** `events`: each as JSON. False: they are lost, and counted. */
  async send(events: readonly string[]): Promise<boolean> {
    const { server, backoffMs, measures } = this.#x;
    const list = `{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[${events.join()}]}`;
    for (let attempt = 1, pauseMs = backoffMs; ; attempt++, pauseMs *= BACKOFF_FACTOR) {
      const isLast = attempt === ATTEMPTS_MAX || this.#isClosing;
      try {
        await server.post(list, { timeoutMs: SEND_MS_MAX, bytesMax: ANSWER_BYTES_MAX });
        return true;
      } catch (error) {
        if (!isLast) await this.#pause(pauseMs);
        else {
          measures.lost("webhook", events.length, (error as Error).message);
          return false;
        }
      }
    }
  }
  /** From now on everything is tried once more at most, without a pause. */
  close(): void {
    this.#isClosing = true;
    for (const resume of this.#pauses) resume();
  }

  #pause(ms: number): Promise<void> {
    const { clock, random } = this.#x;
    return new Promise((resolve) => {
      const resume = (): void => {
        timer.cancel();
        this.#pauses.delete(resume);
        resolve();
      };
      const timer = clock.after(ms * (1 + random.below(JITTER_PERCENT + 1) / 100), resume);
      this.#pauses.add(resume);
    });
  }
}
