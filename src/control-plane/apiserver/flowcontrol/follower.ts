import type { FlowSchema, PriorityLevelConfiguration } from "../../../kube/api/index.ts";
import { formatTime } from "../../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { type ApiRequest, type ApiResponse, systemRequest } from "../chain/index.ts";
import type { ObjectReader, ResourceTable } from "../resources/index.ts";
import type { Cacher } from "../storage/index.ts";
import { type Dangling, danglingOf } from "./dangling.ts";
import type { Fairness } from "./fairness.ts";
import { AGAIN_MS, SETTLE_MS } from "./limits.ts";

const GROUP = "flowcontrol.apiserver.k8s.io";
const SCHEMAS = "flowschemas";
const LEVELS = "prioritylevelconfigurations";
/** Kubernetes' own field manager. */
const MANAGER = "api-priority-and-fairness-config-consumer-v1";
const FAILURE_MIN = 400;

interface FlowControlParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly reader: Pick<ObjectReader, "list">;
  readonly table: ResourceTable;
  readonly cacher: Cacher;
  /** Through the server's whole chain. */
  readonly send: (request: ApiRequest) => Promise<ApiResponse>;
  /** Works by what is read here. */
  readonly fairness: Fairness;
}

/** Tells priority and fairness of its configuration, and keeps the conditions of flow schemas right. */
export class FlowSchemaStatuses {
  readonly #x: FlowControlParts;
  #unsubscribe: readonly (() => void)[] = [];
  readonly #looking: DelayedTask;

  constructor(parts: FlowControlParts) {
    this.#x = parts;
    const failed = (error: Error): void => parts.log.warn("cannot load flow schemas", { why: error.message });
    this.#looking = new DelayedTask({ clock: parts.clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#look() });
  }
  /** Without this, the first requests would all share the two mandatory levels. */
  async load(): Promise<void> {
    await this.#configure();
  }
  /** The cache is filled. */
  start(): void {
    const { table, cacher } = this.#x;
    const changed = (): void => this.#looking.scheduleAfter(SETTLE_MS);
    this.#unsubscribe = [SCHEMAS, LEVELS].map((resource) =>
      cacher.subscribe(table.row(GROUP, resource)?.stored?.prefix ?? "", { change: changed, broken: changed }),
    );
    changed();
    this.#x.fairness.start();
  }
  stop(): void {
    this.#x.fairness.stop();
    this.#looking.stop();
    for (const end of this.#unsubscribe) end();
  }

  async #configure() {
    const { reader } = this.#x;
    const [schemas, levels] = await Promise.all([reader.list(GROUP, SCHEMAS, ""), reader.list(GROUP, LEVELS, "")]);
    // The reader's objects are of these kinds, in their stored version.
    this.#x.fairness.configure(schemas as unknown as readonly FlowSchema[], levels as unknown as readonly PriorityLevelConfiguration[]);
    return { schemas, levels };
  }
  async #look(): Promise<boolean> {
    const { schemas, levels } = await this.#configure();
    const names = new Set(levels.map((level) => level.metadata.name ?? ""));
    const written = schemas.map((schema) => {
      const due = danglingOf(schema, names);
      return due === undefined || this.#write(schema.metadata.name ?? "", due);
    });
    return (await Promise.all(written)).every((done) => done);
  }
  /** Returns false if the write must be tried again. If the object was deleted meanwhile, there is nothing to do. */
  async #write(name: string, due: Dangling): Promise<boolean> {
    const lastTransitionTime = formatTime({ seconds: Math.floor(this.#x.clock.wallMs() / 1_000), nanoseconds: 0 }, "time");
    const { code } = await this.#x.send(
      systemRequest({
        method: "PATCH",
        url: `/apis/${GROUP}/v1/${SCHEMAS}/${name}/status?fieldManager=${MANAGER}&force=true`,
        type: "application/apply-patch+yaml",
        body: {
          apiVersion: `${GROUP}/v1`,
          kind: "FlowSchema",
          metadata: { name },
          status: { conditions: [{ ...due, lastTransitionTime }] },
        },
      }),
    );
    return code < FAILURE_MIN || code === 404;
  }
}
