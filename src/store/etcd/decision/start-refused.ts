export interface StartRefusal {
  /** "force" means that --force-new-cluster was refused. */
  readonly reason: "restoring" | "lostData" | "otherCluster" | "force";
  /** The description of the problem. */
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
