import type { ApiObject } from "../../src/kube/client/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { FAKE_NODE_NAMES, type FakeNodes, startFakeNodes } from "./fake-nodes/index.ts";

interface Node extends ApiObject {
  readonly spec?: { readonly taints?: readonly object[] };
}

/** Masters with all loops, and the fake nodes that the scenarios count on. */
export class LoopsSubject {
  readonly api: TestApi;
  readonly #nodes: FakeNodes;
  private constructor(api: TestApi, nodes: FakeNodes) {
    this.api = api;
    this.#nodes = nodes;
  }
  static async start(): Promise<LoopsSubject> {
    const api = await TestApi.start(1, { loops: true });
    const nodes = await startFakeNodes(api.kubeconfig).catch(async (error: unknown) => {
      await api.stop();
      throw error;
    });
    const subject = new LoopsSubject(api, nodes);
    try {
      await until("the fake nodes are ready", async () => {
        const { items } = (await api.request("GET", "/api/v1/nodes")).json() as unknown as { readonly items: readonly Node[] };
        return items.filter((n) => (n.spec?.taints ?? []).length === 0).length === FAKE_NODE_NAMES.length;
      });
    } catch (error) {
      await subject.stop();
      throw error;
    }
    return subject;
  }
  async stop(): Promise<void> {
    this.#nodes.stop();
    await this.api.stop();
  }
}
