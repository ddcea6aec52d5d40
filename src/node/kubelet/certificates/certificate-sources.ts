import { type ClusterTrustBundle, type Pod, type PodCertificateRequest, RESOURCES, type Volume } from "../../../kube/api/index.ts";
import { assertDefined } from "../../../lib/base/index.ts";
import { resolvesWithin } from "../../../lib/host/index.ts";
import { type CertificateFiles, ConfigError, selectsBundle } from "../config/index.ts";
import { FIRST_ISSUE_MS_MAX } from "./limits.ts";
import { OnDemandInformer, type Subscription } from "./on-demand-informer.ts";
import { type CertificateState, PodCertificate, type PodCertificateOptions } from "./pod-certificate.ts";

/** All pods of a node share this. */
export interface NodeCertificates extends Omit<PodCertificateOptions, "warn"> {
  readonly bundles: OnDemandInformer<ClusterTrustBundle>;
  readonly requests: OnDemandInformer<PodCertificateRequest>;
}
export function createNodeCertificates(
  nodeName: string,
  { client, clock, random, log, nodeUid }: Omit<PodCertificateOptions, "warn">,
): NodeCertificates {
  const shared = { clock, random, log };
  const selection = { fieldSelector: `spec.nodeName=${nodeName}` };
  return {
    ...shared,
    client,
    nodeUid,
    bundles: new OnDemandInformer({ ...shared, client: client.resource<ClusterTrustBundle>(RESOURCES.clusterTrustBundles) }),
    requests: new OnDemandInformer({
      ...shared,
      selection,
      client: client.resource<PodCertificateRequest>(RESOURCES.podCertificateRequests),
    }),
  };
}

export interface CertificateSourcesOptions extends NodeCertificates, PodCertificateOptions {
  /** Called when a file of the pod's volumes may have to change. */
  readonly changed: () => void;
}
export interface CertificateStatus {
  readonly signerName: string;
  readonly state: CertificateState;
}

const sourcesOf = (volume: Volume) => volume.projected?.sources ?? [];

/** Provides the `clusterTrustBundle` and `podCertificate` sources of one pod's volumes. */
export class CertificateSources {
  readonly #options: CertificateSourcesOptions;
  /** The key is the volume's name and the index of the source. */
  readonly #certificates = new Map<string, PodCertificate>();
  #bundles: Subscription<ClusterTrustBundle> | undefined;
  #requests: Subscription<PodCertificateRequest> | undefined;
  #onAnswer: (() => void) | undefined;
  #isClosed = false;
  constructor(options: CertificateSourcesOptions) {
    this.#options = options;
  }

  get statuses(): readonly CertificateStatus[] {
    return [...this.#certificates.values()].map(({ projection, state }) => ({ signerName: projection.signerName, state }));
  }
  /** Brings a volume's sources up to date, which includes sending the requests that are due. Calls must not overlap. */
  async load(pod: Pod, volume: Volume): Promise<CertificateFiles> {
    const hasBundles = sourcesOf(volume).some((source) => source.clusterTrustBundle !== undefined);
    const bundles = hasBundles ? await this.#watchBundles(pod).read() : undefined;
    const certificates = sourcesOf(volume).map(({ podCertificate }, i) =>
      podCertificate === undefined
        ? undefined
        : this.#certificates.getOrInsertComputed(`${volume.name}/${i}`, () => new PodCertificate(podCertificate, this.#options)),
    );
    for (const certificate of certificates) if (certificate !== undefined) await this.#sync(pod, certificate);
    return {
      trustBundles: () => bundles?.list() ?? [],
      credentialBundle: (index) => assertDefined(certificates[index], "the certificate of a source").read(),
    };
  }
  /** Ends the pod's watches and forgets its keys. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#bundles?.cancel();
    this.#requests?.cancel();
    this.#certificates.clear();
    this.#onAnswer?.();
  }

  async #sync(pod: Pod, certificate: PodCertificate): Promise<void> {
    const requests = await this.#watchRequests(pod).read();
    const answer = Promise.withResolvers<void>();
    this.#onAnswer = answer.resolve;
    const hasSent = await certificate.sync(pod, requests);
    if (!hasSent || certificate.state !== "not_yet_issued") return;
    await resolvesWithin(answer.promise, FIRST_ISSUE_MS_MAX, this.#options.clock);
    if (!this.#isClosed) await certificate.sync(pod, requests);
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new ConfigError("the pod has ended");
  }
  #watchBundles(pod: Pod): Subscription<ClusterTrustBundle> {
    this.#checkOpen();
    if (this.#bundles !== undefined) return this.#bundles;
    const projections = (pod.spec.volumes ?? []).flatMap(sourcesOf).flatMap((source) => source.clusterTrustBundle ?? []);
    const notify = (...bundles: readonly ClusterTrustBundle[]): void => {
      if (projections.some((projection) => bundles.some((bundle) => selectsBundle(projection, bundle)))) this.#options.changed();
    };
    this.#bundles = this.#options.bundles.subscribe({
      add: (bundle, isInitial) => {
        if (!isInitial) notify(bundle);
      },
      update: notify,
      delete: notify,
    });
    return this.#bundles;
  }
  #watchRequests({ metadata: { uid } }: Pod): Subscription<PodCertificateRequest> {
    this.#checkOpen();
    const notify = ({ spec, status }: PodCertificateRequest): void => {
      if (spec.podUID !== uid || (status?.conditions ?? []).length === 0) return;
      this.#onAnswer?.();
      this.#options.changed();
    };
    this.#requests ??= this.#options.requests.subscribe({
      add: (request, isInitial) => {
        if (!isInitial) notify(request);
      },
      update: (_old, request) => notify(request),
      // The new request waits for the volume's next refresh, so that a client that deletes requests cannot make the node generate keys in a loop.
      delete: ({ metadata, spec }) => {
        if (spec.podUID === uid) for (const certificate of this.#certificates.values()) certificate.forgetRequest(metadata.name);
      },
    });
    return this.#requests;
  }
}
