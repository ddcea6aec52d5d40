import { type HollowNodeAction, isNodeVerb, type NodeVerb, VERBS } from "../../../faults/table/index.ts";
import type { Clock, Timer } from "../../../lib/host/index.ts";

/** The action is impossible in the node's present state. */
export class NodeFaultRefused extends Error {
  override readonly name = "NodeFaultRefused";
}

export interface NodeFault {
  readonly verb: NodeVerb;
  /** This is the time on the wall clock. */
  readonly sinceMs: number;
}

const isDown = (verb: NodeVerb | undefined): boolean => verb === "kill" || verb === "stop";

/** Returns whether the action changes a node that has this fault, or throws if it is impossible. */
function isChange(name: string, current: NodeVerb | undefined, action: HollowNodeAction): boolean {
  const refuse = (): never => {
    const state = current === undefined ? "running" : VERBS[current].participle;
    throw new NodeFaultRefused(`${name} is ${state}${current === action ? " already" : `, so it cannot be ${toParticiple(action)}`}`);
  };
  switch (action) {
    case "heal":
      return current !== undefined && !isDown(current);
    case "start":
      return current !== undefined && (isDown(current) || refuse());
    case "resume":
      return current === "pause" || refuse();
    case "stop":
      return !isDown(current);
    case "kill":
      return !isDown(current) || refuse();
    case "cut":
      return current === undefined || current === "cut" || refuse();
    case "pause":
      return current === undefined || refuse();
  }
}
/** A zone takes an action although some of its nodes have no need of it, such as one that is killed already. */
export function isMoot(current: NodeVerb | undefined, action: HollowNodeAction): boolean {
  if (action === "kill") return isDown(current);
  if (action === "start") return !isDown(current);
  if (action === "resume") return current !== "pause";
  return action === "pause" && current === "pause";
}

const toParticiple = (action: HollowNodeAction): string =>
  isNodeVerb(action) ? VERBS[action].participle : { start: "started", resume: "resumed", heal: "healed" }[action];

/** Keeps the faults of simulated nodes. A node with a fault writes nothing, and Kubernetes' controllers do the rest. */
export class NodeFaults {
  readonly #clock: Clock;
  readonly #onEnd: (name: string, fault: NodeFault) => void;
  readonly #faults = new Map<string, NodeFault & { readonly timer: Timer | undefined }>();

  constructor(clock: Clock, onEnd: (name: string, fault: NodeFault) => void) {
    this.#clock = clock;
    this.#onEnd = onEnd;
  }

  get(name: string): NodeVerb | undefined {
    return this.#faults.get(name)?.verb;
  }

  get names(): readonly string[] {
    return [...this.#faults.keys()];
  }

  /** Returns the nodes that the action would change. Throws NodeFaultRefused if it is impossible for one of them. */
  plan(names: readonly string[], action: HollowNodeAction): readonly string[] {
    return names.filter((name) => isChange(name, this.get(name), action));
  }

  /** Changes all of these nodes or none, and returns those that have changed. A fault with `forMs` ends by itself. */
  apply(names: readonly string[], action: HollowNodeAction, forMs?: number): readonly string[] {
    const changed = this.plan(names, action);
    for (const name of changed) {
      const previous = this.forget(name);
      if (isNodeVerb(action)) {
        const timer = forMs === undefined ? undefined : this.#clock.after(forMs, () => this.apply([name], "heal"));
        this.#faults.set(name, { verb: action, sinceMs: this.#clock.wallMs(), timer });
      } else if (previous !== undefined) this.#onEnd(name, previous);
    }
    return changed;
  }

  forget(name: string): NodeFault | undefined {
    const fault = this.#faults.get(name);
    fault?.timer?.cancel();
    this.#faults.delete(name);
    return fault;
  }
}
