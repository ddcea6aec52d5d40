import type { MasterStatus } from "../../cluster/control/index.ts";
import type { Log } from "../../lib/host/index.ts";

/** The first check waits this long too, so that a member can first apply a cluster version change that it missed while it was down. */
const CHECK_EVERY_MS = 5_000;

interface MemberVersionInfo {
  /** False while the member's applied state is lost or being replaced. */
  readonly hasState: boolean;
  readonly versions: NonNullable<MasterStatus["versions"]>;
}

/**
 * Polls until all members run this version while the cluster version is still the older one, and then logs a hint to run
 * `trimast finish-upgrade`. Normally `trimast status` prints this hint, but it cannot reach members that were started with
 * `trimast etcd`, so these log it themselves.
 */
export function suggestFinishUpgrade(member: MemberVersionInfo, log: Log): void {
  const timer = setInterval(() => {
    if (!member.hasState) return;
    const { versions } = member;
    const isUpgradeUnfinished = versions.cluster < versions.newest;
    if (isUpgradeUnfinished && versions.blockers.length > 0) return;

    clearInterval(timer);
    if (!isUpgradeUnfinished) return;
    log.info("all members run this release, and a downgrade is still possible; if you do not plan to downgrade, finish the upgrade", {
      command: "trimast finish-upgrade --endpoints URL",
    });
  }, CHECK_EVERY_MS).unref();
}
