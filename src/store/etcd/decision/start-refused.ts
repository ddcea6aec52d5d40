export interface StartRefusal {
  /**
   * - "restoring": a restore into the data directory has not finished.
   * - "lostData": the member has run before, but its data is gone.
   * - "otherCluster": the member and its peers do not belong to the same cluster, or would not after this startup.
   * - "force": --force-new-cluster was rejected.
   */
  readonly reason: "restoring" | "lostData" | "otherCluster" | "force";
  /** Describes what is wrong. */
  readonly what: string;
  /** The command that the operator should run instead. */
  readonly fix: string;
}

/** Thrown if a member must not start, because that would lose data or split the cluster. */
export class StartRefused extends Error {
  override readonly name = "StartRefused";
  readonly refusal: StartRefusal;
  constructor(refusal: StartRefusal) {
    super(`${refusal.what}. Fix: ${refusal.fix}`);
    this.refusal = refusal;
  }
}
