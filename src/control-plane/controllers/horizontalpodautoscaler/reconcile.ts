import {
  type HorizontalPodAutoscaler,
  type HorizontalPodAutoscalerStatus,
  type Pod,
  RESOURCES,
  type Scale,
} from "../../../kube/api/index.ts";
import { type Informer, isConflict, keyOf, type Resource, splitKey, timeText } from "../../../kube/client/index.ts";
import { type LabelSelector, labelSelectorText, matchesLabels, parseLabelSelector } from "../../../kube/meta/index.ts";
import type { ControllerContext, ControllerDefinition, RunningController, Watch } from "../framework/types.ts";
import { isJsonEqual } from "../shared/same.ts";
import { Kinds } from "./kinds.ts";
import { SCALE_WRITES_MAX, SYNC_MS } from "./limits.ts";
import { type Draft, first, type Measured, type Plan, plan, rescaled, scaleFailed, statusBeforeZero, statusOf } from "./plan.ts";
import { groupOf, observe } from "./samples.ts";
import { type History, NO_HISTORY } from "./types.ts";

export const horizontalPodAutoscalerRow: ControllerDefinition = {
  name: "horizontal-pod-autoscaler-controller",
  account: "horizontal-pod-autoscaler",
  workers: 5,
  reads: [RESOURCES.horizontalPodAutoscalers, RESOURCES.pods],
  create: (context) => new HorizontalPodAutoscaling(context),
};

interface Target {
  readonly resource: Resource;
  readonly scale: Scale;
}

/** Scales targets according to their metrics. A new or changed spec is handled immediately, and all else at a fixed interval. */
class HorizontalPodAutoscaling implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #autoscalers: Informer<HorizontalPodAutoscaler>;
  readonly #pods: Informer<Pod>;
  readonly #kinds: Kinds;
  readonly #syncMs: number;
  readonly #histories = new Map<string, History>();
  /** Selectors from each autoscaler's last pass: two that select the same pod would fight over its target. */
  readonly #selectors = new Map<string, LabelSelector>();

  constructor(context: ControllerContext) {
    this.#x = context;
    this.#autoscalers = context.informers.of<HorizontalPodAutoscaler>(RESOURCES.horizontalPodAutoscalers);
    this.#pods = context.informers.of<Pod>(RESOURCES.pods);
    this.#kinds = new Kinds(context.client, context.clock);
    this.#syncMs = context.options.autoscalerSyncMs ?? SYNC_MS;
    this.watches = [
      {
        start: (enqueue) =>
          this.#autoscalers.addHandlers({
            add: (hpa) => enqueue(keyOf(hpa)),
            update: (old, hpa) =>
              old.metadata.generation === hpa.metadata.generation ? enqueue.after(keyOf(hpa), this.#syncMs) : enqueue(keyOf(hpa)),
            delete: (hpa) => this.#forget(keyOf(hpa)),
          }),
      },
    ];
  }
  #forget(key: string): void {
    this.#histories.delete(key);
    this.#selectors.delete(key);
  }

  async reconcile(key: string): Promise<number | undefined> {
    const hpa = this.#autoscalers.lister.get(key);
    if (hpa === undefined) {
      this.#forget(key);
      return undefined;
    }
    try {
      await this.#pass(key, hpa);
    } catch (error) {
      this.#x.log.debug("autoscaling failed", { key, why: (error as Error).message });
    }
    return this.#syncMs;
  }
  async #pass(key: string, hpa: HorizontalPodAutoscaler): Promise<void> {
    const target = await this.#target(hpa);
    if (typeof target === "string") {
      const draft = scaleFailed(hpa, target, timeText(this.#x.clock.wallMs()));
      this.#tell(hpa, draft);
      await this.#write(hpa, { ...hpa.status, conditions: draft.conditions });
      return;
    }
    const { release } = this.#x;
    const measured =
      first(hpa, target.scale.spec?.replicas ?? 0, release).kind === "metrics" ? await this.#measure(key, hpa, target.scale) : undefined;
    const nowMs = this.#x.clock.wallMs();
    const now = timeText(nowMs);
    const history = this.#histories.get(key) ?? NO_HISTORY;
    const planned = plan(hpa, { scale: target.scale, measured, history, nowMs, now, release });
    const beforeZero = statusBeforeZero(hpa, planned, now);
    const latest = beforeZero === undefined ? hpa : await this.#write(hpa, beforeZero);
    const done = await this.#rescale(hpa, target, planned);
    if (this.#autoscalers.lister.get(key) !== undefined) this.#histories.set(key, done.history);
    this.#tell(hpa, done.draft);
    await this.#write(latest, statusOf(hpa, done, { now, release }));
  }
  #tell(hpa: HorizontalPodAutoscaler, { events }: Draft): void {
    for (const { type, reason, message } of events) this.#x.events.event(hpa, type, reason, message);
  }

  /** A text where the target has no scale that can be read. */
  async #target(hpa: HorizontalPodAutoscaler): Promise<Target | string> {
    const { apiVersion = "", kind, name } = hpa.spec.scaleTargetRef;
    if (apiVersion.split("/").length > 2) return `unexpected GroupVersion string: ${apiVersion}`;
    const group = groupOf(apiVersion);
    try {
      const resource = await this.#kinds.find(group, kind);
      if (resource === undefined) return `no matches for kind "${kind}" in group "${group}"`;
      return { resource, scale: await this.#scale("GET", hpa, resource, name) };
    } catch (error) {
      return (error as Error).message;
    }
  }
  #scale(method: "GET" | "PUT", hpa: HorizontalPodAutoscaler, resource: Resource, name: string, body?: Scale): Promise<Scale> {
    return this.#x.client.resource(resource, hpa.metadata.namespace ?? "").subresource<Scale>(method, name, "scale", body);
  }

  async #measure(key: string, hpa: HorizontalPodAutoscaler, scale: Scale): Promise<Measured> {
    const text = scale.status?.selector ?? "";
    if (text === "") return { kind: "problem", problem: { kind: "missing" } };
    const selector = parsed(text);
    if (typeof selector === "string") return { kind: "problem", problem: { kind: "invalid", why: selector } };
    this.#selectors.set(key, selector);
    const { namespace = "" } = hpa.metadata;
    const pods = this.#pods.lister.inNamespace(namespace).filter((pod) => matchesLabels(selector, pod.metadata.labels));
    const autoscalers = this.#selecting(namespace, pods);
    if (autoscalers.length > 1) return { kind: "problem", problem: { kind: "ambiguous", selector: text, autoscalers } };
    const asking = { client: this.#x.client, kinds: this.#kinds, namespace, selector: labelSelectorText(selector) };
    const observed = await Promise.all((hpa.spec.metrics ?? []).map((spec) => observe(spec, asking)));
    return { kind: "observed", observed, pods };
  }
  #selecting(namespace: string, pods: readonly Pod[]): readonly { readonly name: string; readonly namespace: string }[] {
    const mine = [...this.#selectors].filter(([key]) => key.startsWith(`${namespace}/`));
    const selecting = mine.filter(([, selector]) => pods.some((pod) => matchesLabels(selector, pod.metadata.labels)));
    return selecting.map(([key]) => splitKey(key)).sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  async #rescale(hpa: HorizontalPodAutoscaler, { resource, scale }: Target, planned: Plan): Promise<Plan> {
    if (planned.rescale === undefined) return planned;
    const why = await this.#writeScale(hpa, resource, scale, planned.rescale.to);
    const nowMs = this.#x.clock.wallMs();
    return rescaled(hpa, planned, why, { nowMs, now: timeText(nowMs), release: this.#x.release });
  }
  /** Undefined, or why it did not succeed. */
  async #writeScale(hpa: HorizontalPodAutoscaler, resource: Resource, scale: Scale, replicas: number): Promise<string | undefined> {
    const { name } = hpa.spec.scaleTargetRef;
    let latest = scale;
    for (let tries = 1; ; tries++) {
      try {
        await this.#scale("PUT", hpa, resource, name, { ...latest, spec: { ...latest.spec, replicas } });
        return undefined;
      } catch (error) {
        if (!isConflict(error) || tries >= SCALE_WRITES_MAX) return (error as Error).message;
      }
      latest = await this.#scale("GET", hpa, resource, name).catch(() => latest);
    }
  }

  async #write(hpa: HorizontalPodAutoscaler, status: HorizontalPodAutoscalerStatus): Promise<HorizontalPodAutoscaler> {
    if (isSame(hpa.status, status)) return hpa;
    const of = this.#x.client.resource<HorizontalPodAutoscaler>(RESOURCES.horizontalPodAutoscalers, hpa.metadata.namespace);
    try {
      return await of.updateStatus({ ...hpa, status });
    } catch (error) {
      this.#x.events.event(hpa, "Warning", "FailedUpdateStatus", (error as Error).message);
      throw error;
    }
  }
}

function parsed(selector: string): LabelSelector | string {
  try {
    return parseLabelSelector(selector);
  } catch (error) {
    return (error as Error).message;
  }
}
/** Absent and null lists are one; counts that are zero may be absent. */
function isSame(old: HorizontalPodAutoscalerStatus | undefined, next: HorizontalPodAutoscalerStatus): boolean {
  const plain = (s: HorizontalPodAutoscalerStatus | undefined) => ({
    lastScaleTime: s?.lastScaleTime ?? null,
    currentReplicas: s?.currentReplicas ?? 0,
    desiredReplicas: s?.desiredReplicas ?? 0,
    currentMetrics: s?.currentMetrics ?? [],
    conditions: s?.conditions ?? [],
    observedGeneration: s?.observedGeneration ?? null,
  });
  return isJsonEqual(plain(old), plain(next));
}
