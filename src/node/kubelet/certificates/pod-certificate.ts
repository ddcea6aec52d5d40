import { type Pod, type PodCertificateProjection, type PodCertificateRequest, RESOURCES } from "../../../kube/api/index.ts";
import type { Informer, RestClient } from "../../../kube/client/index.ts";
import { quote } from "../../../kube/meta/index.ts";
import type { Random } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { makeStubRequest } from "../../../lib/pki/index.ts";
import { ConfigError, type CredentialBundle, normalizeCertificates } from "../config/index.ts";
import { ASSUME_DELETED_MS, JITTER_MS_MAX, OVERDUE_MS } from "./limits.ts";

export interface PodCertificateOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Returns undefined while the Node is not known. */
  readonly nodeUid: () => string | undefined;
  /** Records a warning event on the pod. */
  readonly warn: (reason: string, message: string) => void;
}
/** These are the states of the kubelet's metric. */
export type CertificateState = "not_yet_issued" | "fresh" | "overdue_for_refresh" | "expired" | "denied" | "failed";

interface Issued extends CredentialBundle {
  readonly refreshAtMs: number;
  readonly notAfterMs: number;
}
type Request =
  | { readonly kind: "none" }
  | { readonly kind: "pending"; readonly name: string; readonly keyPem: string; readonly abandonAtMs: number }
  /** A signer's refusal is final for the pod. */
  | { readonly kind: "denied" | "failed"; readonly why: string };
type Requests = Informer<PodCertificateRequest>["lister"];

const STALE_EVENTS = new Map<CertificateState, readonly [reason: string, message: string]>([
  ["overdue_for_refresh", ["CertificateOverdueForRefresh", "PodCertificate refresh overdue"]],
  ["expired", ["CertificateExpired", "PodCertificate expired"]],
]);

/** Holds the key and the certificate of one `podCertificate` source. The key exists only here and in the pod's volume. */
export class PodCertificate {
  readonly projection: PodCertificateProjection;
  readonly #options: PodCertificateOptions;
  #issued: Issued | undefined;
  #request: Request = { kind: "none" };
  #reportedState: CertificateState | undefined;
  constructor(projection: PodCertificateProjection, options: PodCertificateOptions) {
    this.projection = projection;
    this.#options = options;
  }

  get state(): CertificateState {
    const { kind } = this.#request;
    return kind === "denied" || kind === "failed" ? kind : this.#freshness();
  }
  /** Returns the last certificate that was issued, even if its renewal was refused: it stays in the volume until it is replaced. */
  read(): CredentialBundle {
    if (this.#issued !== undefined) return this.#issued;
    const request = this.#request;
    if (request.kind === "none" || request.kind === "pending") throw new ConfigError("credential bundle is not issued yet");
    throw new ConfigError(`PodCertificateRequest was permanently ${request.kind}: ${request.why}`);
  }
  /** The next `sync` sends a new request if this one was still pending. */
  forgetRequest(name: string): void {
    if (this.#request.kind === "pending" && this.#request.name === name) this.#request = { kind: "none" };
  }

  /** Applies the signer's response, and sends a request if one is due. Returns whether it sent one. */
  async sync(pod: Pod, requests: Requests): Promise<boolean> {
    this.#takeAnswer(pod, requests);
    this.#reportStaleness();
    const { clock, log } = this.#options;
    if (this.#request.kind !== "none" || clock.wallMs() < (this.#issued?.refreshAtMs ?? 0)) return false;
    try {
      this.#request = await this.#sendRequest(pod);
      return true;
    } catch (error) {
      const { message } = error as Error;
      if (this.#issued === undefined) throw new ConfigError(`while creating initial PodCertificateRequest: ${message}`, { cause: error });
      // The volume's other files must still be updated, and the next refresh tries again.
      log.warn("cannot request the renewal of a pod certificate, retrying", { pod: pod.metadata.name, why: message });
      return false;
    }
  }

  #takeAnswer({ metadata: { namespace = "" } }: Pod, requests: Requests): void {
    if (this.#request.kind !== "pending") return;
    const { name, keyPem, abandonAtMs } = this.#request;
    const { clock, random, warn } = this.#options;
    const request = requests.get(`${namespace}/${name}`);
    if (request === undefined && clock.monotonicMs() >= abandonAtMs) this.forgetRequest(name);
    const { conditions: [outcome] = [], certificateChain = "", beginRefreshAt, notAfter } = request?.status ?? {};
    if (outcome?.type === "Issued") {
      this.#issued = {
        keyPem,
        chainPem: normalizeCertificates(certificateChain).join(""),
        refreshAtMs: Date.parse(beginRefreshAt ?? "") + random.below(JITTER_MS_MAX),
        notAfterMs: Date.parse(notAfter ?? ""),
      };
      this.#request = { kind: "none" };
    } else if (outcome !== undefined) {
      const [reason, message] = [`reason=${quote(outcome.reason)}`, `message=${quote(outcome.message)}`];
      const isDenied = outcome.type === "Denied";
      this.#request = { kind: isDenied ? "denied" : "failed", why: `${reason} ${message}` };
      warn(outcome.type, `PodCertificateRequest ${namespace}/${name} ${isDenied ? "was denied" : "failed"}, ${reason}, ${message}`);
    }
  }

  #freshness(): CertificateState {
    if (this.#issued === undefined) return "not_yet_issued";
    const nowMs = this.#options.clock.wallMs();
    if (nowMs > this.#issued.notAfterMs) return "expired";
    return nowMs > this.#issued.refreshAtMs + OVERDUE_MS ? "overdue_for_refresh" : "fresh";
  }
  #reportStaleness(): void {
    const state = this.#freshness();
    const event = state === this.#reportedState ? undefined : STALE_EVENTS.get(state);
    this.#reportedState = state;
    if (event !== undefined) this.#options.warn(...event);
  }

  async #sendRequest({ metadata: { name, namespace, uid }, spec }: Pod): Promise<Request> {
    const { client, clock, nodeUid } = this.#options;
    const { signerName, keyType, maxExpirationSeconds, userAnnotations } = this.projection;
    const nodeUID = nodeUid();
    if (nodeUID === undefined) throw new Error("the Node object is not known yet");
    const account = await client.resource(RESOURCES.serviceAccounts, namespace).get(spec.serviceAccountName ?? "default");
    const { der, keyPem } = await makeStubRequest(keyType);
    const request = await client.resource<PodCertificateRequest>(RESOURCES.podCertificateRequests, namespace).create({
      metadata: { generateName: "req-", ownerReferences: [{ apiVersion: "v1", kind: "Pod", name, uid }] },
      spec: {
        signerName,
        podName: name,
        podUID: uid,
        serviceAccountName: account.metadata.name,
        serviceAccountUID: account.metadata.uid,
        nodeName: spec.nodeName ?? "",
        nodeUID,
        stubPKCS10Request: Buffer.from(der).toString("base64"),
        ...(maxExpirationSeconds === undefined ? {} : { maxExpirationSeconds }),
        ...(userAnnotations === undefined ? {} : { unverifiedUserAnnotations: userAnnotations }),
      },
    });
    return { kind: "pending", name: request.metadata.name, keyPem, abandonAtMs: clock.monotonicMs() + ASSUME_DELETED_MS };
  }
}
