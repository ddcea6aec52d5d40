import { X509Certificate } from "node:crypto";
import { counter, type Family, gauge } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";

/** How long a node's two certificates are still good, under the kubelet's names. */
export class CertificateMetrics {
  readonly #clock: Clock;
  clientFailures = 0;
  serverFailures = 0;
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  /** PEM of those that are used now. undefined: the node has another credential. */
  families({ client, server }: { readonly client: string | undefined; readonly server: string }): readonly Family[] {
    const secondsLeft = (pem: string): number => Math.floor((Date.parse(new X509Certificate(pem).validTo) - this.#clock.wallMs()) / 1_000);
    const left = (side: "client" | "server", help: string, pem: string): Family =>
      gauge(`kubelet_certificate_manager_${side}_ttl_seconds`, help, [[{}, secondsLeft(pem)]]);
    return [
      ...(client === undefined ? [] : [left("client", "Seconds until the kubelet's client certificate expires.", client)]),
      left("server", "Seconds until the kubelet's serving certificate expires.", server),
      counter("kubelet_certificate_manager_client_expiration_renew_errors", "Counter of certificate renewal errors.", this.clientFailures),
      counter("kubelet_server_expiration_renew_errors", "Counter of certificate renewal errors.", this.serverFailures),
    ];
  }
}
