import type { KubeObject, KubernetesRelease } from "../../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { type ApiRequest, type ApiResponse, systemRequest } from "../chain/index.ts";
import type { ObjectReader, ResourceTable } from "../resources/index.ts";
import type { Cacher } from "../storage/index.ts";
import { REGISTRATION_AGAIN_MS, SETTLE_MS } from "./limits.ts";
import { customApiService, type GroupVersion, planRegistration } from "./registration.ts";

interface RegistrarParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly reader: Pick<ObjectReader, "list">;
  readonly table: ResourceTable;
  readonly cacher: Cacher;
  /** Returns the server's own APIServices. */
  readonly builtIn: () => readonly KubeObject[];
  /** A later release may serve more groups. */
  readonly release: { subscribe(listener: () => void): () => void };
  /** Versions that definitions of custom resources serve. */
  readonly custom: () => readonly GroupVersion[];
  /** Through the server's whole chain. */
  readonly send: (request: ApiRequest) => Promise<ApiResponse>;
}
const GROUP = "apiregistration.k8s.io";
const URL = `/apis/${GROUP}/v1/apiservices`;
const WATCHED = [
  [GROUP, "apiservices"],
  ["apiextensions.k8s.io", "customresourcedefinitions"],
] as const;
const FAILURE_MIN = 400;
/** Another master was faster, or the object changed: a watch brings that. */
const OVERTAKEN = [404, 409];

/** Keeps an APIService for each version of a group that is served here. Masters do so together: only one write of them succeeds. */
export class Registrar {
  readonly #x: RegistrarParts;
  readonly #looking: DelayedTask;
  #unsubscribe: readonly (() => void)[] = [];
  /** The built-in APIServices are repaired once for each release. */
  #repairedRelease: KubernetesRelease | undefined;

  constructor(parts: RegistrarParts) {
    this.#x = parts;
    const failed = (error: Error): void => parts.log.warn("cannot register served groups", { why: error.message });
    this.#looking = new DelayedTask({ clock: parts.clock, onError: failed, rerunDelayMs: REGISTRATION_AGAIN_MS, run: () => this.#look() });
  }
  /** Call this once the CRDs are loaded. Resolves after the first attempt, which also repairs the built-in APIServices. */
  async start(): Promise<void> {
    const { table, cacher } = this.#x;
    const look = (): void => this.#looking.scheduleAfter(SETTLE_MS);
    this.#unsubscribe = [
      ...WATCHED.map(([group, resource]) =>
        cacher.subscribe(table.row(group, resource)?.stored?.prefix ?? "", { change: look, broken: look }),
      ),
      this.#x.release.subscribe(look),
    ];
    await this.#look().catch(look);
  }
  stop(): void {
    this.#looking.stop();
    for (const end of this.#unsubscribe) end();
  }

  async #look(): Promise<boolean> {
    const { reader, builtIn, custom, table } = this.#x;
    const existing = await reader.list(GROUP, "apiservices", "");
    const { release } = table;
    for (const { kind, object } of planRegistration(
      existing,
      [...builtIn(), ...custom().map(customApiService)],
      release !== this.#repairedRelease,
    )) {
      const { name = "", uid = "" } = object.metadata;
      if (kind === "create") await this.#send("POST", URL, object);
      else if (kind === "update") await this.#send("PUT", `${URL}/${name}`, object);
      else await this.#send("DELETE", `${URL}/${name}`, { apiVersion: "v1", kind: "DeleteOptions", preconditions: { uid } });
    }
    this.#repairedRelease = release;
    return true;
  }
  async #send(method: "POST" | "PUT" | "DELETE", url: string, body: object): Promise<void> {
    const { code } = await this.#x.send(systemRequest({ method, url, type: "application/json", body }));
    if (code >= FAILURE_MIN && !OVERTAKEN.includes(code)) throw new Error(`${method} ${url} answered ${code}`);
  }
}
