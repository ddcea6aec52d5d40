import { encodeJson, isObject, type Json, type JsonObject, type KubeObject, parseJson } from "../../kube/meta/index.ts";
import { parseHostAndPort } from "../../lib/base/index.ts";
import { answerText, type ClientTls, HttpClient, type Target } from "../../lib/http/index.ts";
import { type Candidate, candidateOf, type NodeInfo, type PodInfo, resourcesNamed } from "./cycle/index.ts";
import type { ExtenderSettings } from "./extender-settings.ts";
import { EXTENDER_ANSWER_BYTES_MAX, EXTENDER_SCORE_MAX } from "./limits.ts";

/** What an extender said of nodes that passed all filters. */
interface ExtenderVerdict {
  readonly nodes: readonly NodeInfo[];
  /** Why others are out, by name. */
  readonly failed: ReadonlyMap<string, { readonly reason: string; readonly canPreempt: boolean }>;
}
/** Calls one extender over HTTP. Every method rejects if there is no valid answer; the settings decide whether that matters. */
export class Extender {
  readonly settings: ExtenderSettings;
  readonly #client = new HttpClient({ keepAlive: true });
  constructor(settings: ExtenderSettings) {
    this.settings = settings;
  }

  isInterested(pod: PodInfo): boolean {
    const { managedResources } = this.settings;
    return managedResources.length === 0 || managedResources.some((name) => resourcesNamed(pod).has(name));
  }

  async filter(pod: PodInfo, nodes: readonly NodeInfo[]): Promise<ExtenderVerdict> {
    const answer = await this.#ask<FilterResult>(this.settings.filterVerb, this.#nodesArgs(pod, nodes));
    if (answer.error) throw new Error(answer.error);
    const kept = new Set(
      this.settings.nodeCacheCapable ? (answer.nodenames ?? []) : (answer.nodes?.items ?? []).map((n) => n.metadata.name),
    );
    const failed = new Map<string, { reason: string; canPreempt: boolean }>();
    for (const [name, reason] of Object.entries(answer.failednodes ?? {})) failed.set(name, { reason, canPreempt: true });
    for (const [name, reason] of Object.entries(answer.failedandunresolvablenodes ?? {})) failed.set(name, { reason, canPreempt: false });
    return { nodes: nodes.filter((n) => kept.has(n.name)), failed };
  }

  /** Weighted scores by node name, on the scale of plugins'. */
  async prioritize(pod: PodInfo, nodes: readonly NodeInfo[]): Promise<ReadonlyMap<string, number>> {
    const list = await this.#ask<readonly { readonly host: string; readonly score: number }[]>(
      this.settings.prioritizeVerb,
      this.#nodesArgs(pod, nodes),
    );
    return new Map(list.map(({ host, score }) => [host, (score * this.settings.weight * 100) / EXTENDER_SCORE_MAX]));
  }

  /** What the extender leaves of these candidates, with the victims that it names. `nodeOf`: a node as it is now. */
  async preempt(
    pod: PodInfo,
    candidates: readonly Candidate[],
    nodeOf: (name: string) => NodeInfo | undefined,
  ): Promise<readonly Candidate[]> {
    const { nodeCacheCapable, preemptVerb = "", urlPrefix, ignorable } = this.settings;
    const victims = Object.fromEntries(
      candidates.map(({ node, victims: pods, violations }) => [
        node,
        { Pods: pods.map(({ uid, object }) => (nodeCacheCapable ? { UID: uid } : object)), NumPDBViolations: violations },
      ]),
    );
    const args = nodeCacheCapable
      ? { Pod: pod.object, NodeNameToVictims: null, NodeNameToMetaVictims: victims }
      : { Pod: pod.object, NodeNameToVictims: victims, NodeNameToMetaVictims: null };
    const answer = await this.#ask<{ readonly nodenametometavictims?: Readonly<Record<string, JsonObject>> | null }>(preemptVerb, args);
    return Object.entries(answer.nodenametometavictims ?? {}).flatMap(([name, value]) => {
      const { pods, numpdbviolations } = inLowerCase(value ?? {}) as NamedVictims;
      const uids = (pods ?? []).map((one) => (inLowerCase(one) as { readonly uid?: string }).uid ?? "");
      if (uids.length === 0 && ignorable) return [];
      if (uids.length === 0) throw new Error(`expected at least one victim pod on node "${name}"`);
      const chosen = uids.map((uid) => {
        const victim = nodeOf(name)?.pods.get(uid);
        if (victim !== undefined) return victim;
        throw new Error(
          `extender: ${urlPrefix} claims to preempt pod (UID: ${uid}) on node: ${name}, but the pod is not found on that node`,
        );
      });
      return [candidateOf(name, chosen, numpdbviolations ?? 0)];
    });
  }

  async bind(pod: PodInfo, node: string): Promise<void> {
    const answer = await this.#ask<{ readonly error?: string }>(this.settings.bindVerb, {
      PodName: pod.name,
      PodNamespace: pod.namespace,
      PodUID: pod.uid,
      Node: node,
    });
    if (answer.error) throw new Error(answer.error);
  }

  #nodesArgs(pod: PodInfo, nodes: readonly NodeInfo[]): object {
    if (this.settings.nodeCacheCapable) return { Pod: pod.object, Nodes: null, NodeNames: nodes.map((n) => n.name) };
    const items = nodes.map((n) => n.object);
    return { Pod: pod.object, Nodes: { kind: "NodeList", apiVersion: "v1", metadata: {}, items }, NodeNames: null };
  }
  async #ask<T>(verb: string, body: object): Promise<T> {
    const url = new URL(`${this.settings.urlPrefix}/${verb}`);
    const bytes = Buffer.from(encodeJson(body));
    const { response } = await this.#client.send({
      target: targetOf(url, this.settings.tls),
      method: "POST",
      path: `${url.pathname}${url.search}`,
      headers: ["content-type", "application/json", "content-length", String(bytes.length)],
      body: bytes,
      signal: AbortSignal.timeout(this.settings.timeoutMs),
    });
    const code = response.statusCode ?? 0;
    if (code < 200 || code > 299) {
      response.destroy();
      throw new Error(`extender at URL ${url} answered ${code}`);
    }
    return inLowerCase(parseJson(await answerText(response, EXTENDER_ANSWER_BYTES_MAX)) as Json) as T;
  }
}
/** Programs in Go write "NodeNames", others "nodenames" or "nodeNames": kube-scheduler reads all of them. Values are left as they are. */
function inLowerCase(answer: Json): Json {
  if (Array.isArray(answer)) return answer.map(inLowerCase);
  if (!isObject(answer)) return answer;
  return Object.fromEntries(Object.entries(answer).map(([key, value]) => [key.toLowerCase(), value]));
}
/** One object: connections are reused between requests with the same TLS options. */
const TLS: ClientTls = {};
const targetOf = (url: URL, tls = TLS): Target => ({ ...parseHostAndPort(url), ...(url.protocol === "https:" ? { tls } : {}) });
interface NamedVictims {
  readonly pods?: readonly Json[] | null;
  readonly numpdbviolations?: number;
}
interface FilterResult {
  readonly nodes?: { readonly items?: readonly KubeObject[] } | null;
  readonly nodenames?: readonly string[] | null;
  readonly failednodes?: Readonly<Record<string, string>> | null;
  readonly failedandunresolvablenodes?: Readonly<Record<string, string>> | null;
  readonly error?: string;
}
