import { type APIService, RESOURCES, type Service } from "../../../kube/api/index.ts";
import { isAlreadyExists, isNotFound, type RestClient } from "../../../kube/client/index.ts";
import type { Clock, Log, Timer } from "../../../lib/host/index.ts";
import { HttpClient } from "../../../lib/http/index.ts";
import { METRICS_GROUP } from "./documents.ts";
import { LEAVE_MS_MAX, PROBE_MS_MAX, TEND_MS } from "./limits.ts";

const NAMESPACE = "kube-system";
const SERVICE = "hollow-metrics";
export const METRICS_SERVER_NAME = `${SERVICE}.${NAMESPACE}.svc`;
const GROUP_VERSION = `v1beta1.${METRICS_GROUP}`;
/** The certificate, for the apiserver (`apiserver/aggregation/stand-in.ts`). */
const AUTHORITY = "trimast.dev/authority";

export interface RegistrationOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
  /** PEM of the server's certificate, which signed itself. */
  readonly tls: { readonly cert: string };
  /** Under which masters reach the server. */
  readonly name: string;
}

/** Tells the apiserver, in a Service, which process answers for metrics.k8s.io while no server for it is installed. One of several processes does; when it ends, the next one takes over. */
export class Registration {
  readonly #o: RegistrationOptions;
  readonly #port: number;
  readonly #http = new HttpClient();
  #timer: Timer | undefined;
  #stopped = false;
  constructor(options: RegistrationOptions, port: number) {
    this.#o = options;
    this.#port = port;
  }
  begin(): void {
    void this.#leaveOldPlace().finally(() => this.#tend(true));
  }
  /** Removes the registration: the group leaves discovery at once. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#timer?.cancel();
    const found = await this.#services().get(SERVICE, { signal: AbortSignal.timeout(LEAVE_MS_MAX) });
    if (this.#isOwn(found)) await this.#services().delete(SERVICE, { preconditions: { uid: found.metadata.uid } });
  }

  async #tend(isFirst: boolean): Promise<void> {
    try {
      const found = await this.#services().get(SERVICE).catch(unlessMissing);
      if (found === undefined || isFirst || !(this.#isOwn(found) || (await this.#answers(found)))) await this.#register(found);
    } catch (error) {
      this.#o.log.debug("cannot register the metrics API", { why: (error as Error).message });
    }
    if (!this.#stopped) this.#timer = this.#o.clock.after(TEND_MS, () => void this.#tend(false));
  }
  #services() {
    return this.#o.client.resource<Service>(RESOURCES.services, NAMESPACE);
  }
  #isOwn({ spec, metadata }: Service): boolean {
    return spec.ports?.[0]?.port === this.#port && metadata.annotations?.[AUTHORITY] === this.#authority();
  }
  #authority(): string {
    return Buffer.from(this.#o.tls.cert).toString("base64");
  }
  /** Whether the registered process is there. Any answer will do: it knows its certificate. */
  async #answers({ metadata, spec }: Service): Promise<boolean> {
    const ca = Buffer.from(metadata.annotations?.[AUTHORITY] ?? "", "base64").toString();
    const { externalName: host = "", ports = [] } = spec;
    const target = { host, port: ports[0]?.port ?? 0, tls: { servername: METRICS_SERVER_NAME, ca } };
    const signal = AbortSignal.timeout(PROBE_MS_MAX);
    const answered = await this.#http.send({ target, method: "HEAD", path: "/", headers: [], signal }).catch(() => undefined);
    if (answered?.kind === "answer") answered.response.resume();
    return answered !== undefined;
  }
  async #register(found: Service | undefined): Promise<void> {
    const annotations = { [AUTHORITY]: this.#authority() };
    const spec = { type: "ExternalName", externalName: this.#o.name, ports: [{ name: "https", port: this.#port }] };
    if (found !== undefined) return void (await this.#services().patch(SERVICE, "merge", { metadata: { annotations }, spec }));
    await this.#services()
      .create({ metadata: { name: SERVICE, annotations }, spec })
      .catch((error: unknown) => {
        if (!isAlreadyExists(error)) throw error;
      });
  }
  /** Earlier releases kept an APIService, where installers of other servers now bring theirs. */
  async #leaveOldPlace(): Promise<void> {
    const services = this.#o.client.resource<APIService>(RESOURCES.apiServices);
    try {
      const old = await services.get(GROUP_VERSION);
      const isOld = old.spec?.service?.name === SERVICE && old.spec.service.namespace === NAMESPACE;
      if (isOld) await services.delete(GROUP_VERSION, { preconditions: { uid: old.metadata.uid } });
    } catch (error) {
      if (!isNotFound(error)) this.#o.log.debug("cannot remove an earlier registration", { why: (error as Error).message });
    }
  }
}
const unlessMissing = (error: unknown): undefined => {
  if (!isNotFound(error)) throw error;
  return undefined;
};
