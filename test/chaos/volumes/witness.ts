import { type PersistentVolume, type PersistentVolumeClaim, type Pod, RESOURCES } from "../../../src/kube/api/index.ts";
import { Informer, type InformerFactoryOptions, keyOf } from "../../../src/kube/client/index.ts";
import { NAMESPACE } from "../loops/workload.ts";

const LOOK_MS = 100;
export const HOST = "kubernetes.io/hostname";

interface Place {
  readonly name: string;
  readonly claims: readonly string[];
  readonly nodes: Set<string>;
}
export interface Facts {
  /** By claim, as NAMESPACE/NAME: every volume that it ever named. */
  readonly claims: ReadonlyMap<string, ReadonlySet<string>>;
  /** By volume: the node that it is on. */
  readonly volumes: ReadonlyMap<string, string>;
  readonly pods: Iterable<Place>;
}

/** What must never have been: a claim with two volumes, or a pod that is not where its volumes are. */
export function broken({ claims, volumes, pods }: Facts): readonly string[] {
  const faults: string[] = [];
  for (const [key, named] of claims) if (named.size > 1) faults.push(`claim ${key} had the volumes ${[...named].join(" and ")}`);
  for (const pod of pods)
    for (const node of pod.nodes)
      for (const key of pod.claims) {
        const [volume] = claims.get(key) ?? [];
        if (volume === undefined) faults.push(`pod ${pod.name} ran on ${node}, and its claim ${key} never had a volume`);
        else if (volumes.get(volume) !== node)
          faults.push(`pod ${pod.name} ran on ${node}, its volume ${volume} is on ${volumes.get(volume)}`);
      }
  return faults;
}
/** Volumes that two living claims name, and claims whose data is reported as lost. */
export function shared(claims: readonly PersistentVolumeClaim[]): readonly string[] {
  const owners = new Map<string, string>();
  const faults: string[] = [];
  for (const claim of claims) {
    const { volumeName } = claim.spec;
    if (claim.status?.phase === "Lost") faults.push(`claim ${keyOf(claim)} is lost`);
    if (!volumeName) continue;
    const other = owners.get(volumeName);
    if (other !== undefined) faults.push(`volume ${volumeName} has the claims ${other} and ${keyOf(claim)}`);
    owners.set(volumeName, keyOf(claim));
  }
  return faults;
}

/** Watches volumes, claims and pods from the beginning to the end, whatever dies meanwhile. */
export class VolumesWitness {
  readonly #claims = new Map<string, Set<string>>();
  readonly #volumes = new Map<string, string>();
  readonly #pods = new Map<string, Place>();
  readonly #faults = new Set<string>();
  readonly #informers: readonly { start(): void; stop(): Promise<void> }[];
  readonly #timer: NodeJS.Timeout;

  constructor(options: InformerFactoryOptions) {
    const { client, ...rest } = options;
    const claims = new Informer({ client: client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, NAMESPACE), ...rest });
    const volumes = new Informer({ client: client.resource<PersistentVolume>(RESOURCES.persistentVolumes), ...rest });
    const pods = new Informer({ client: client.resource<Pod>(RESOURCES.pods, NAMESPACE), ...rest });
    claims.addHandlers(onEach((claim) => this.#seeClaim(claim)));
    volumes.addHandlers(onEach(({ metadata, spec }) => this.#volumes.set(metadata.name, hostOf(spec))));
    pods.addHandlers(onEach((pod) => this.#seePod(pod)));
    this.#informers = [claims, volumes, pods];
    for (const informer of this.#informers) informer.start();
    this.#timer = setInterval(() => {
      for (const fault of shared(claims.lister.list())) this.#faults.add(fault);
    }, LOOK_MS);
  }
  #seeClaim(claim: PersistentVolumeClaim): void {
    const named = this.#claims.get(keyOf(claim)) ?? new Set();
    this.#claims.set(keyOf(claim), named);
    if (claim.spec.volumeName) named.add(claim.spec.volumeName);
  }
  #seePod({ metadata, spec }: Pod): void {
    const claims = (spec.volumes ?? []).flatMap(({ persistentVolumeClaim: c }) => (c ? [`${NAMESPACE}/${c.claimName}`] : []));
    const seen = this.#pods.get(metadata.uid) ?? { name: metadata.name, claims, nodes: new Set() };
    this.#pods.set(metadata.uid, seen);
    if (spec.nodeName) seen.nodes.add(spec.nodeName);
  }

  get placed(): number {
    return [...this.#pods.values()].filter(({ nodes }) => nodes.size > 0).length;
  }
  get faults(): readonly string[] {
    return [...this.#faults, ...broken({ claims: this.#claims, volumes: this.#volumes, pods: this.#pods.values() })];
  }
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#informers.map((informer) => informer.stop()));
  }
}
const onEach = <T>(see: (object: T) => void) => ({ add: see, update: (_: T, now: T) => see(now), delete: see });
const hostOf = ({ nodeAffinity }: PersistentVolume["spec"]): string =>
  nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.[0]?.values?.[0] ?? "";
