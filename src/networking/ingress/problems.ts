import type { Ingress } from "../../kube/api/index.ts";
import type { EventRecorder } from "../../kube/client/index.ts";

export interface Problem {
  readonly reason: "PortNotOpen" | "CertificateNotUsable";
  readonly message: string;
}

/** Tells what keeps objects from being served, where `kubectl describe` shows it: each problem once, as long as it stays. */
export class Problems {
  readonly #events: EventRecorder;
  #told = new Map<string, ReadonlySet<string>>();
  constructor(events: EventRecorder) {
    this.#events = events;
  }

  /** Takes the problems of all objects at each call. */
  tell(all: readonly (readonly [about: Ingress, problems: readonly Problem[]])[]): void {
    const told = new Map<string, ReadonlySet<string>>();
    for (const [about, problems] of all) {
      const before = this.#told.get(about.metadata.uid);
      for (const { reason, message } of problems) if (!before?.has(message)) this.#events.event(about, "Warning", reason, message);
      if (problems.length > 0) told.set(about.metadata.uid, new Set(problems.map(({ message }) => message)));
    }
    this.#told = told;
  }
}
