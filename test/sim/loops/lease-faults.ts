import type { ApiRequest } from "../../../src/control-plane/apiserver/index.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { NEW_WORK, type NewWork } from "../../chaos/loops/new-work.ts";
import type { Handle } from "../masters.ts";
import { Violation } from "../record.ts";
import type { Stage } from "../stage.ts";
import type { Node } from "../world.ts";

export const SCHEDULER = "kube-scheduler";
export const CONTROLLERS = "kube-controller-manager";
const RETURN_MS_MAX = 60_000;
const POLL_MS = 500;

/** The writes that bind a pod with a volume, in their order. */
const BINDING_STEPS = {
  nomination: { by: SCHEDULER, path: "/pods/interrupted/status" },
  "choice of the volume": { by: SCHEDULER, path: "/persistentvolumes/" },
  "binding of the claim": { by: "persistent-volume-binder", path: "/persistentvolumeclaims/" },
  "binding of the pod": { by: SCHEDULER, path: "/binding" },
};
export interface BindingLoss {
  readonly step: keyof typeof BINDING_STEPS;
  /** Whether the Lease is lost before the write is stored, or between that and its response. */
  readonly when: "before" | "after";
}
export const BINDING_LOSSES = Object.keys(BINDING_STEPS).flatMap((step) =>
  ["before", "after"].map((when) => ({ step, when }) as BindingLoss),
);

function isStep({ method, url, identity }: ApiRequest, { step }: BindingLoss): boolean {
  const { by, path } = BINDING_STEPS[step];
  return method !== "GET" && url.includes(NEW_WORK) && url.includes(path) && identity?.name.endsWith(by) === true;
}

/** Takes a Lease from a master and lets the same process win it again, as happens to the survivor of an outage. */
export class LeaseFaults {
  readonly #stage: Stage;
  /** The only master that can reach each of these Leases. */
  readonly #reserved = new Map<string, string>();
  #trap: { readonly loss: BindingLoss; readonly spring: () => Promise<void> } | undefined;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** Wraps the handler through which a master's scheduler and controllers reach the API. */
  intercepting(handle: Handle, master: Node): Handle {
    return async (request) => {
      for (const [lease, holder] of this.#reserved)
        if (holder !== master.name && request.url.includes(`/leases/${lease}`)) throw new Error("the Lease cannot be reached");
      const trap = this.#trap;
      if (trap === undefined || !isStep(request, trap.loss)) return handle(request);
      this.#trap = undefined;
      if (trap.loss.when === "before") await trap.spring();
      const response = await handle(request);
      if (trap.loss.when === "after") await trap.spring();
      return response;
    };
  }

  async loseAndRegain(client: RestClient, lease: string): Promise<void> {
    const { world } = this.#stage;
    const leases = client.resource(RESOURCES.leases, "kube-system");
    const readHolder = async () => (await leases.get(lease)).spec?.holderIdentity ?? "";
    const holder = await readHolder();
    world.note(`${holder} loses the Lease ${lease}`);
    this.#reserved.set(lease, holder);
    await leases.patch(lease, "merge", { spec: { holderIdentity: "" } });
    for (const endMs = world.nowMs + RETURN_MS_MAX; (await readHolder()) !== holder; await this.#stage.sleep(POLL_MS))
      if (world.nowMs > endMs) throw new Violation(`${holder} does not regain the Lease ${lease}`);
    this.#reserved.delete(lease);
  }

  /** Holds one write of a binding until the scheduler has lost and regained its Lease. Resolves when the pod runs. */
  async interruptBinding(client: RestClient, work: NewWork, loss: BindingLoss): Promise<void> {
    let regained: Promise<void> | undefined;
    const spring = (): Promise<void> => {
      regained = this.loseAndRegain(client, SCHEDULER);
      return regained;
    };
    this.#trap = { loss, spring };
    await work.runPodWithVolume("interrupted");
    if (regained === undefined) throw new Violation(`the pod was bound without the step "${loss.step}"`);
    await regained;
  }
}
