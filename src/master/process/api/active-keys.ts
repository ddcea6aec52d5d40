import { createPrivateKey, X509Certificate } from "node:crypto";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.ts";
import type { FrontProxy, Pki } from "../../../cluster/pki/index.ts";
import type { RunningApiServer } from "../../../control-plane/apiserver/index.ts";
import { DelayedTask, type Host } from "../../../lib/host/index.ts";

type Api = Pick<RunningApiServer, "listeners" | "useKeys">;

/** The keys and certificates of a running apiserver. They are updated in place, because components read them for each new connection. */
export class ActiveKeys {
  readonly tls: { key: string; cert: string; ca: readonly string[] };
  /** The client certificate with which the API server calls kubelets. */
  readonly kubeletClient: Pki["kubeletClient"] & { readonly ca: string };
  /** The CA and client certificate of the aggregation layer (Kubernetes' "front proxy"). */
  readonly frontProxy: FrontProxy;
  #pki: Pki;
  readonly #caListeners = new Set<() => void>();

  constructor(pki: Pki) {
    this.#pki = pki;
    this.frontProxy = { ...pki.frontProxy };
    this.kubeletClient = { ...pki.kubeletClient, ca: pki.ca };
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
  /** Calls `listener` when the CA bundle has changed. Returns a function that unsubscribes. */
  onCaChanged(listener: () => void): () => void {
    this.#caListeners.add(listener);
    return () => this.#caListeners.delete(listener);
  }

  /**
   * Applies `pki` to new connections. Throws, and changes nothing, if a key does not match its certificate. That can happen if `pki`
   * was read from disk while another process was replacing the files.
   */
  apply(pki: Pki, api: Api): void {
    const previous = this.#pki;
    if (JSON.stringify(pki) === JSON.stringify(previous)) return;
    checkKeyPairs(pki);
    api.useKeys({ caPem: pki.ca, tokenKey: pki.serviceAccountKey, frontProxy: { ...this.frontProxy, ...pki.frontProxy } });
    this.#pki = pki;
    Object.assign(this.kubeletClient, pki.kubeletClient, { ca: pki.ca });
    Object.assign(this.frontProxy, pki.frontProxy);
    Object.assign(this.tls, { key: pki.serverKey, cert: pki.serverCert, ca: [pki.ca, this.frontProxy.ca] });
    for (const listener of api.listeners) listener.setTls(this.tls);
    if (pki.ca !== previous.ca) for (const listener of this.#caListeners) listener();
  }
}

function checkKeyPairs({ ca, caKey, serverCert, serverKey, kubeletClient }: Pki): void {
  const pairs = {
    ca: [ca, caKey],
    apiserver: [serverCert, serverKey],
    "apiserver-kubelet-client": [kubeletClient.cert, kubeletClient.key],
  };
  for (const [name, [cert = "", key]] of Object.entries(pairs))
    if (key !== undefined && !new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
      throw new Error(`${name}.key does not belong to ${name}.crt`);
}

export interface CertificateReloadOptions {
  readonly readPki: () => Pki;
  readonly keys: ActiveKeys;
  readonly api: Api;
  readonly host: Pick<Host, "clock" | "log">;
  readonly intervalMs?: number;
}

/** Applies certificates that were renewed on disk to new connections. Open connections are not affected. */
export function reloadCertificatesPeriodically(options: CertificateReloadOptions): { stop(): void } {
  const { readPki, keys, api, host, intervalMs = CLUSTER_LIMITS.CERTIFICATE_CHECK_INTERVAL_MS } = options;
  const reloadTask = new DelayedTask({
    clock: host.clock,
    onError: ({ message }) => host.log.warn("cannot reload the API's certificates", { why: message }),
    rerunDelayMs: intervalMs,
    run: async () => {
      keys.apply(readPki(), api);
      // A `DelayedTask` repeats until `run` reports that the work is done. Reloading is never done, so it continues until `stop`.
      const isDone = false;
      return isDone;
    },
  });
  reloadTask.scheduleAfter(intervalMs);
  return reloadTask;
}
