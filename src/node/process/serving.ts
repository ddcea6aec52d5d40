import { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import type { CertificateSigningRequest } from "../../kube/api/index.ts";
import { isForbidden, type RestClient } from "../../kube/client/index.ts";
import { type Clock, DelayedTask, type Log } from "../../lib/host/index.ts";
import { findIssuer, readBundle, selfSigned } from "../../lib/pki/index.ts";
import { certificateFiles, nodeSubject, type Pair, remainingLifetimeFraction, requestCertificate } from "./identity/certificates.ts";

const KEPT = certificateFiles("serving");
/** As for the node's other certificate. */
const RENEW_SHARE = 0.3;
const LOOK_MS = 60 * 60_000;
/** After a request that was refused or not answered: requests end after a day. */
const AGAIN_MS = 15 * 60_000;
const ANSWER_MS_MAX = 24 * 60 * 60_000;
/** Tells apiservers that the node's certificate comes from the cluster's authority, so that they accept no other one. */
const ANNOTATION = "trimast.dev/serving-certificate";

export interface ServingOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
  readonly name: string;
  readonly address: string;
  /** PEM of the cluster's authority. */
  readonly ca: string;
  /** Where the certificate is kept. */
  readonly directory: string;
  /** A certificate could not be renewed. */
  readonly failed?: () => void;
}

/** The machine may have another address by now, or the cluster another authority. */
function isUsable({ cert }: Pair, { address, ca }: ServingOptions): boolean {
  const certificate = new X509Certificate(cert);
  return (
    remainingLifetimeFraction(cert) > 0 &&
    certificate.checkIP(address) !== undefined &&
    findIssuer(certificate, readBundle(ca)) !== undefined
  );
}

/** The certificate that a node shows to its clients: of the cluster's authority as soon as it has one, until then signed by itself. */
export class ServingCertificate {
  readonly #o: ServingOptions;
  readonly #stopped = new AbortController();
  readonly #keeping: DelayedTask;
  #kept: Pair | undefined;
  #used: Pair | undefined;
  /** If set, the saved certificate is replaced although it has not expired. */
  #isOutdated = false;
  #use: (pair: Pair) => void = () => {};
  constructor(options: ServingOptions) {
    this.#o = options;
    const kept = KEPT.read(options.directory, options.name);
    this.#kept = kept !== undefined && isUsable(kept, options) ? kept : undefined;
    const failed = ({ message }: Error): void => {
      if (this.#stopped.signal.aborted) return;
      this.#isOutdated = false;
      options.failed?.();
      options.log.warn("cannot get a serving certificate: using the old one", { why: message });
    };
    this.#keeping = new DelayedTask({ clock: options.clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#keep() });
  }

  /** The one that clients are shown now. */
  get used(): Pair {
    this.#used ??= this.#kept ?? this.#selfSigned();
    return this.#used;
  }
  /** Returns the PEM of the certificate that the cluster issued, if there is one. */
  get issued(): string | undefined {
    return this.#kept?.cert;
  }
  /** Requests a new certificate now. */
  replace(): void {
    this.#isOutdated = true;
    this.#keeping.scheduleAfter(0);
  }
  #selfSigned(): Pair {
    const { keyPem, certPem } = selfSigned({ ...this.#names(), usages: ["server"] });
    return { key: keyPem, cert: certPem };
  }
  /** The node is registered, so its addresses are known. `use` takes each new certificate. */
  start(use: (pair: Pair) => void): void {
    this.#use = use;
    this.#keeping.scheduleAfter(0);
  }
  stop(): void {
    this.#stopped.abort();
    this.#keeping.stop();
  }

  #names() {
    const { name, address } = this.#o;
    return { ...nodeSubject(name), dnsNames: isIP(name) === 0 ? [name] : [], ips: [address] };
  }
  async #keep(): Promise<boolean> {
    const { client, directory } = this.#o;
    await this.#announce();
    if (this.#kept === undefined || this.#isOutdated || remainingLifetimeFraction(this.#kept.cert) < RENEW_SHARE) {
      const fresh = await requestCertificate(client, {
        signerName: "kubernetes.io/kubelet-serving",
        names: this.#names(),
        purpose: "server auth",
        waitMs: ANSWER_MS_MAX,
        requested: (request) => this.#approve(request),
        signal: this.#stopped.signal,
      });
      KEPT.write(directory, fresh);
      this.#kept = fresh;
      this.#isOutdated = false;
      this.#used = fresh;
      this.#use(fresh);
      await this.#announce();
    }
    this.#keeping.scheduleAfter(LOOK_MS);
    return true;
  }
  #announce(): Promise<unknown> {
    const annotations = { [ANNOTATION]: this.#kept === undefined ? null : "cluster" };
    return this.#o.client.json({
      method: "PATCH",
      path: `/api/v1/nodes/${this.#o.name}`,
      contentType: "application/merge-patch+json",
      body: { metadata: { annotations } },
    });
  }
  /** A node with an administrator's credentials approves its request itself. */
  async #approve(request: CertificateSigningRequest): Promise<void> {
    const approval = { type: "Approved", status: "True", reason: "NodeApprove", message: "The node was started by an administrator." };
    const path = `/apis/certificates.k8s.io/v1/certificatesigningrequests/${request.metadata.name}/approval`;
    await this.#o.client.json({ method: "PUT", path, body: { ...request, status: { conditions: [approval] } } }).catch((error: unknown) => {
      if (!isForbidden(error)) throw error;
    });
  }
}
