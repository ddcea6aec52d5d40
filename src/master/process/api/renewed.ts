import { createPrivateKey, X509Certificate } from "node:crypto";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.js";
import { type FrontProxy, type Pki, temporaryFrontProxy } from "../../../cluster/pki/index.js";
import type { RunningApiServer } from "../../../control-plane/apiserver/index.js";
import { DelayedTask, type Host } from "../../../lib/host/index.js";

type Api = Pick<RunningApiServer, "listeners" | "useKeys">;

/** The keys and certificates of a running apiserver. Its parts keep these objects, and read them each time that they open a connection. */
export class UsedKeys {
  readonly tls: { key: string; cert: string; ca: readonly string[] };
  readonly nodeClient: Pki["kubeletClient"] & { readonly ca: string };
  readonly frontProxy: FrontProxy;
  #pki: Pki;
  readonly #observers = new Set<() => void>();

  constructor(pki: Pki) {
    this.#pki = pki;
    this.frontProxy = { ...(pki.frontProxy ?? temporaryFrontProxy()) };
    this.nodeClient = { ...pki.kubeletClient, ca: pki.ca };
    this.tls = { key: pki.serverKey, cert: pki.serverCert, ca: [pki.ca, this.frontProxy.ca] };
  }
  get ca(): string {
    return this.#pki.ca;
  }
  get caKey(): string | undefined {
    return this.#pki.caKey;
  }
  get serviceAccountKey(): string {
    return this.#pki.serviceAccountKey;
  }
  /** Calls `run` when the CA bundle has changed. Returns a function that unsubscribes. */
  onAuthority(run: () => void): () => void {
    this.#observers.add(run);
    return () => this.#observers.delete(run);
  }

  /** Applies `pki` to new connections. Throws, and changes nothing, if the files were read while another process was replacing them. */
  use(pki: Pki, api: Api): void {
    const before = this.#pki;
    if (JSON.stringify(pki) === JSON.stringify(before)) return;
    checkPairs(pki);
    api.useKeys({ caPem: pki.ca, tokenKey: pki.serviceAccountKey, frontProxy: { ...this.frontProxy, ...pki.frontProxy } });
    this.#pki = pki;
    Object.assign(this.nodeClient, pki.kubeletClient, { ca: pki.ca });
    Object.assign(this.frontProxy, pki.frontProxy);
    Object.assign(this.tls, { key: pki.serverKey, cert: pki.serverCert, ca: [pki.ca, this.frontProxy.ca] });
    for (const listener of api.listeners) listener.setTls(this.tls);
    if (pki.ca !== before.ca) for (const run of this.#observers) run();
  }
}

function checkPairs({ ca, caKey, serverCert, serverKey, kubeletClient }: Pki): void {
  const pairs = {
    ca: [ca, caKey],
    apiserver: [serverCert, serverKey],
    "apiserver-kubelet-client": [kubeletClient.cert, kubeletClient.key],
  };
  for (const [name, [cert = "", key]] of Object.entries(pairs))
    if (key !== undefined && !new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
      throw new Error(`${name}.key does not belong to ${name}.crt`);
}

export interface FollowCertificates {
  readonly read: () => Pki;
  readonly used: UsedKeys;
  readonly api: Api;
  readonly host: Pick<Host, "clock" | "log">;
  readonly lookMs?: number;
}

/** A certificate that was renewed on disk is used for new connections. Those that are open go on. */
export function followCertificates(options: FollowCertificates): { stop(): void } {
  const { read, used, api, host, lookMs = CLUSTER_LIMITS.CERTIFICATE_LOOK_MS } = options;
  const look = new DelayedTask({
    clock: host.clock,
    failed: ({ message }) => host.log.warn("cannot read the API's certificates again", { why: message }),
    againMs: lookMs,
    run: async () => {
      used.use(read(), api);
      return false;
    },
  });
  look.after(lookMs);
  return look;
}
