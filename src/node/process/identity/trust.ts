import { X509Certificate } from "node:crypto";
import { type ConfigMap, RESOURCES } from "../../../kube/api/index.ts";
import { type HttpsOptions, InformerFactory, type InformerFactoryOptions, isNotFound, pickContext } from "../../../kube/client/index.ts";
import { CA_BUNDLE_CONFIG_MAP, ROTATION_ANNOTATION, ROTATION_PROBLEM_ANNOTATION, type RotationRequest } from "../../../kube/meta/index.ts";
import { backoffMs } from "../../../lib/base/index.ts";
import { DelayedTask } from "../../../lib/host/index.ts";
import { findIssuer, publicKeyHash, readBundle } from "../../../lib/pki/index.ts";
import type { ServingCertificate } from "../serving.ts";
import { withClient } from "../with-client.ts";
import { replaceKey, saveCaBundle, usesBootstrappedCertificate } from "./credentials.ts";

/** The delay between attempts doubles from `RETRY_MS` up to `RETRY_MS_MAX`. */
const RETRY_MS = 500;
const RETRY_MS_MAX = 15_000;
/** Failures are not reported before this many attempts, because they are expected while certificates are being issued. */
const QUIET_ATTEMPTS = 3;
const CONCURRENT_PATCHES = 20;

export interface NodeKeyRotatorOptions extends InformerFactoryOptions {
  /** The address and credentials with which the node accesses the API server. The rotator updates `ca` and `cert` in this object. */
  readonly access: HttpsOptions;
  /** The path of the node's kubeconfig. */
  readonly kubeconfig: string;
  /** The names of the Nodes for which this process confirms a rotation. There are several if the process simulates nodes. */
  readonly nodeNames: readonly string[];
  /** Called when `access.ca` has changed. */
  readonly onCaChanged: (ca: string) => void;
  /** The state of a real node. It is absent for simulated (hollow) nodes, which persist nothing. */
  readonly realNode?: {
    readonly name: string;
    readonly directory: string;
    /** The kubelet's serving certificate. `issued` is the current one, and `replace` requests a new one. */
    readonly serving: Pick<ServingCertificate, "issued" | "replace">;
    /** Resolves when all pods have new tokens and the current CA bundle. */
    readonly renewVolumes: () => Promise<void>;
  };
}

/**
 * Performs a node's part of `trimast rotate`, which replaces the cluster's CA or its token signing key. A rotation has three phases:
 * "trust" (accept the new keys too), "sign" (use them) and "drop" (reject the old ones).
 *
 * The rotator watches a ConfigMap that has the CA bundle and, in an annotation, a request for the current phase. On each change, it:
 * 1. Adopts the CA bundle.
 * 2. Replaces the node's certificates if the phase requires that, and renews the pods' tokens.
 * 3. Confirms the phase by writing the request's ID into an annotation on the Node. `trimast rotate` waits for that confirmation.
 */
export class NodeKeyRotator {
  readonly #options: NodeKeyRotatorOptions;
  readonly #informers: InformerFactory;
  readonly #task: DelayedTask;
  #configMap: ConfigMap | undefined;
  /** The ConfigMap's CA bundle at the last successful sync. */
  #lastSyncedBundle: string | undefined;
  /** The last CA bundle that was passed to `onCaChanged`. */
  #announcedBundle: string | undefined;
  /** The JSON of the last rotation request that this node has confirmed. */
  #confirmedRequest: string | undefined;
  #failures = 0;

  constructor(options: NodeKeyRotatorOptions) {
    this.#options = options;
    const logFailure = ({ message }: Error): void => options.log.debug("cannot report a problem with the cluster's keys", { why: message });
    this.#task = new DelayedTask({ clock: options.clock, onError: logFailure, rerunDelayMs: RETRY_MS_MAX, run: () => this.#reconcile() });
    const onConfigMap = (map: ConfigMap): void => {
      this.#configMap = map;
      this.#failures = 0;
      this.#task.scheduleAfter(0);
    };
    this.#informers = new InformerFactory(pickContext(options));
    this.#informers
      .of<ConfigMap>(RESOURCES.configMaps, {
        namespace: CA_BUNDLE_CONFIG_MAP.namespace,
        fieldSelector: `metadata.name=${CA_BUNDLE_CONFIG_MAP.name}`,
      })
      .addHandlers({ add: onConfigMap, update: (_before, map) => onConfigMap(map) });
    this.#informers.start();
  }
  stop(): Promise<void> {
    this.#task.stop();
    return this.#informers.stop();
  }

  /** Applies the ConfigMap's CA bundle and rotation request. After a failure, it schedules a retry with exponential backoff. */
  async #reconcile(): Promise<boolean> {
    const { log, nodeNames } = this.#options;
    const requestJson = this.#configMap?.metadata.annotations?.[ROTATION_ANNOTATION];
    try {
      await this.#syncCaBundle();
      if (requestJson !== undefined && requestJson !== this.#confirmedRequest)
        await this.#applyAndConfirmPhase(JSON.parse(requestJson) as RotationRequest);
      this.#confirmedRequest = requestJson;
    } catch (error) {
      const { message } = error as Error;
      this.#task.scheduleAfter(backoffMs(this.#failures, RETRY_MS, RETRY_MS_MAX));
      this.#failures++;
      if (this.#failures === QUIET_ATTEMPTS) log.warn("cannot apply the cluster's key changes", { why: message });
      if (this.#failures >= QUIET_ATTEMPTS && requestJson !== undefined)
        // One Node is enough to report the problem, even if this process simulates many.
        await this.#annotate(nodeNames.slice(0, 1), { [ROTATION_PROBLEM_ANNOTATION]: message });
    }
    // Report success even after a failure, so that `DelayedTask` does not add its own retry to the one scheduled above.
    return true;
  }

  async #syncCaBundle(): Promise<void> {
    const { access, kubeconfig, realNode, onCaChanged } = this.#options;
    const ca = this.#configMap?.data?.["ca.crt"];
    if (access.ca === undefined) return;
    // `access.ca` also changes when the kubeconfig is reloaded. An unchanged ConfigMap must not undo that.
    const hasConfigMapChanged = ca !== this.#lastSyncedBundle;
    if (ca && hasConfigMapChanged && ca !== access.ca) {
      await this.#testCaBundle(ca);
      if (realNode !== undefined) saveCaBundle({ kubeconfig, directory: realNode.directory }, ca);
      Object.assign(access, { ca });
    }
    this.#lastSyncedBundle = ca;
    if (access.ca !== this.#announcedBundle) onCaChanged(access.ca);
    this.#announcedBundle = access.ca;
  }

  /**
   * Throws unless the API server can be verified with this bundle. An outdated bundle, from a restored backup or a lagging API server,
   * would lock the node out permanently.
   */
  async #testCaBundle(ca: string): Promise<void> {
    // The list of all API servers is left out, so that a failed handshake does not trigger a failover.
    const { servers, ...access } = this.#options.access;
    const server = servers?.current ?? access.server;
    await withClient({ ...access, ca, server }, "kubelet", (client) => client.json({ method: "GET", path: "/version" }));
  }

  /** Throws if the phase cannot be confirmed yet. `trimast rotate` prints the error after the node's name, so "it" means the node. */
  async #applyAndConfirmPhase({ phase, step: requestId, authority: newCaKeyHash }: RotationRequest): Promise<void> {
    const { access, nodeNames, realNode } = this.#options;
    // A rotation of the token signing key has no new CA, and only needs the pods' tokens renewed.
    if (newCaKeyHash !== undefined) {
      const bundle = readBundle(access.ca ?? "");
      const newCas = bundle.filter((cert) => publicKeyHash(cert) === newCaKeyHash);
      if (newCas.length === 0) throw new Error("it does not trust the new CA yet");
      if (access.cert === undefined) throw new Error("its kubeconfig has no client certificate: join it again with a token");
      if (phase !== "trust") await this.#replaceCertificates(newCas);
      if (phase === "drop" && bundle.length > newCas.length) throw new Error("it still trusts the old CA");
    }
    await realNode?.renewVolumes();
    await this.#annotate(nodeNames, { [ROTATION_ANNOTATION]: requestId, [ROTATION_PROBLEM_ANNOTATION]: null });
  }

  async #replaceCertificates(newCas: readonly X509Certificate[]): Promise<void> {
    const { access, kubeconfig, realNode } = this.#options;
    const isSignedByOldCa = (cert: string | undefined): boolean =>
      cert !== undefined && findIssuer(new X509Certificate(cert), newCas) === undefined;
    if (isSignedByOldCa(realNode?.serving.issued)) realNode?.serving.replace();
    // The node can replace its client certificate only if it obtained that certificate through a CSR, and not from its kubeconfig.
    if (isSignedByOldCa(access.cert) && realNode !== undefined && usesBootstrappedCertificate(access, realNode))
      await replaceKey(access, realNode);

    // The phase cannot be confirmed while an old certificate remains, so these errors cause a retry.
    if (isSignedByOldCa(access.cert))
      throw new Error(`its certificate is signed by the old CA: replace ${kubeconfig} with a master's kubeconfig`);
    if (isSignedByOldCa(realNode?.serving.issued))
      throw new Error("it is waiting for a serving certificate: check its request with kubectl get csr");
  }

  async #annotate(names: readonly string[], annotations: Readonly<Record<string, string | null>>): Promise<void> {
    const nodes = this.#options.client.resource(RESOURCES.nodes);
    const patch = (name: string): Promise<unknown> =>
      nodes.patch(name, "merge", { metadata: { annotations } }).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
      });
    for (let offset = 0; offset < names.length; offset += CONCURRENT_PATCHES)
      await Promise.all(names.slice(offset, offset + CONCURRENT_PATCHES).map(patch));
  }
}
