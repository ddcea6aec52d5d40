import type { MasterFailure } from "../control/index.ts";

export { StartRefused } from "../../store/etcd/decision/index.ts";

/** A master could not start. */
export class MasterFailed extends Error {
  override readonly name = "MasterFailed";
  readonly master: string;
  readonly failure: MasterFailure;
  constructor(master: string, failure: MasterFailure) {
    super(`${master}: ${failure.message}`);
    this.master = master;
    this.failure = failure;
  }
}
/** Too many masters ended while they started: there will be no leader. */
export class MastersEnded extends Error {
  override readonly name = "MastersEnded";
  constructor(left: number) {
    super(`masters ended while they started; ${left} are left`);
  }
}
interface Unready {
  readonly hasLeader: boolean;
  /** Masters that do not serve. */
  readonly unready: readonly string[];
  readonly waiting: readonly string[];
}
function whyNotReady(ms: number, { hasLeader, unready, waiting }: Unready): string {
  if (waiting.length > 0) return `${waiting.join(", ")}: no stored state, and none came from another master within ${ms} ms`;
  if (hasLeader) return `${unready.join(", ")}: not ready within ${ms} ms, although there is a leader`;
  return `no leader within ${ms} ms${unready.length === 0 ? "" : `; not ready: ${unready.join(", ")}`}`;
}
export class NotReadyInTime extends Error {
  override readonly name = "NotReadyInTime";
  /** The masters that started without a state, and have not received a snapshot. */
  readonly waiting: readonly string[];
  constructor(ms: number, masters: Unready) {
    super(whyNotReady(ms, masters));
    this.waiting = masters.waiting;
  }
}

/** This machine cannot hold the front's address. */
export class FrontRefused extends Error {
  override readonly name = "FrontRefused";
  readonly fix: string;
  constructor(why: string, fix: string) {
    super(why);
    this.fix = fix;
  }
}

/** Another living process has the data directory open. */
export class DirectoryLocked extends Error {
  override readonly name = "DirectoryLocked";
}
