import type { DeviceClass, ResourceClaim, ResourceSlice } from "../../../kube/api/index.ts";

/** What decides about devices, as the API's events show it. */
export interface DeviceObjects {
  claim(namespace: string, name: string): ResourceClaim | undefined;
  claims(): readonly ResourceClaim[];
  /** The version up to which claims are known. */
  claimsVersion(): string;
  slices(): readonly ResourceSlice[];
  /** Changes whenever a slice does. */
  slicesVersion(): string;
  classes(): readonly DeviceClass[];
  classOf(name: string): DeviceClass | undefined;
}

const keyOf = ({ metadata }: ResourceClaim): string => `${metadata.namespace}/${metadata.name}`;
const versionOf = ({ metadata }: ResourceClaim): number => Number(metadata.resourceVersion);

/** Claims as this scheduler wrote them last, until the API's events show that version or a later one: they may be late. */
export class ClaimStore {
  readonly #objects: DeviceObjects;
  readonly #written = new Map<string, ResourceClaim>();
  constructor(objects: DeviceObjects) {
    this.#objects = objects;
  }

  wrote(claim: ResourceClaim): void {
    this.#written.set(keyOf(claim), claim);
  }
  get(namespace: string, name: string): ResourceClaim | undefined {
    this.#forgetShown();
    return this.#written.get(`${namespace}/${name}`) ?? this.#objects.claim(namespace, name);
  }
  list(): readonly ResourceClaim[] {
    this.#forgetShown();
    const shown = this.#objects.claims();
    return this.#written.size === 0 ? shown : [...shown.filter((claim) => !this.#written.has(keyOf(claim))), ...this.#written.values()];
  }
  #forgetShown(): void {
    if (this.#written.size === 0) return;
    const shown = Number(this.#objects.claimsVersion());
    for (const [key, claim] of this.#written) if (versionOf(claim) <= shown) this.#written.delete(key);
  }
}
