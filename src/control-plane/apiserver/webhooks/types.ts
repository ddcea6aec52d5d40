import type { Json } from "../../../kube/meta/index.ts";
import type { NamedCredentials } from "./login.ts";

/** `clientConfig` of every kind of webhook: an address, or a service of the cluster. */
export interface ClientConfig {
  readonly url?: string;
  readonly service?: {
    readonly namespace: string;
    readonly name: string;
    readonly path?: string;
    /** Default: 443. */
    readonly port?: number;
  };
  /** PEM, as base64. Absent: the machine's authorities. */
  readonly caBundle?: string;
}

/** Why a webhook gave no answer, in Kubernetes' words, without the beginning "failed calling webhook". */
export class CallError extends Error {
  override readonly name = "CallError";
  /** What the webhook answered with, or 503: for metrics. */
  readonly code: number;
  constructor(message: string, code = 503) {
    super(message);
    this.code = code;
  }
}

export type Called =
  | { readonly kind: "answer"; readonly body: Json }
  /** Only hollow pods are behind it: nothing was sent, and there is no decision. */
  | { readonly kind: "hollow" };

export interface CallOptions {
  readonly timeoutMs: number;
  /** Aborts the call with the signal's reason. That is not a CallError, so no failure policy applies to it. */
  readonly signal?: AbortSignal | undefined;
  /** The webhook's own of these are sent with the question. Absent: none. */
  readonly credentials?: NamedCredentials | undefined;
}
/** Sends questions to webhooks of all kinds: admission, conversion, tokens, authorization. */
export interface Webhooks {
  /** POSTs JSON over TLS and reads the answer's. Redirects are not followed. Rejects with CallError, at the latest after `timeoutMs`. */
  call(config: ClientConfig, body: Json, options: CallOptions): Promise<Called>;
}
