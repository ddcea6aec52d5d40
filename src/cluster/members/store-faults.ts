import type { ClusterView, MemberView } from "./observe.js";

interface Broken {
  readonly what: string;
  readonly fix: string;
}

/** What a master that answers reports of its store, each with its fix. */
export function storeFaults(
  { name, status }: MemberView,
  { view, isFull }: { readonly view: ClusterView; readonly isFull: boolean },
): readonly Broken[] {
  if (status === undefined) return [];
  const noSpaceFix = isFull ? "ends when there is room" : "compact and defragment, then disarm the alarm";
  const alarms = status.alarms.map((alarm) => ({
    what: `alarm ${alarm}`,
    fix: alarm.endsWith(":corrupt") ? "trimast verify" : noSpaceFix,
  }));
  if (status.outOfService === "corrupt")
    return [{ what: `${name} is out of service: its data differs from the others'`, fix: "trimast verify" }, ...alarms];
  if (status.repairing === undefined) return alarms;
  const what =
    status.repairing === "state"
      ? `${name} has no state, and serves no client until it has one from the others`
      : `${name} may lack entries that it acknowledged, and gets them from the others`;
  return [{ what, fix: repairFix(view) }, ...alarms];
}

function repairFix({ quorum, members }: ClusterView): string {
  if (quorum.leader !== null) return "none needed";
  return members.some((m) => m.state === "down") ? "trimast start --all" : "if no leader is elected: trimast down, then trimast verify";
}
