import { advise } from "../../cluster/settings/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";
import { hasStarted, StartRefused } from "../../store/etcd/decision/index.ts";
import type { StoreMember } from "../../store/etcd/member/index.ts";
import type { EtcdSettings } from "./flags.ts";
import type { EtcdMemberConfig } from "./member-config.ts";

// The first member of a cluster that has grown still has flags that name only itself. If it loses its data, it knows no peer to query, and
// bootstraps the cluster again. Its former peers still dial it, so it waits for them before it serves clients.

interface Founder extends Pick<EtcdMemberConfig, "name" | "dataDir"> {
  readonly cluster: { readonly masters: readonly { readonly advertisePeerUrls: readonly string[] }[] };
}

/** Peers dial every 500 ms, and then need two handshakes. */
const WAIT_MS = 900;
/** Peers on overloaded machines dial later. After this time, a caller is more likely to be a new member with wrong flags. */
const LATE_PEERS_MS = 60_000;
const POLL_MS = 20;

/** A member that advertises no peer URL, as under envtest, is not set up to grow. */
export const mayHaveFormerPeers = (settings: EtcdSettings, { cluster, initialState }: EtcdMemberConfig): boolean =>
  cluster.masters.length === 1 && initialState === "new" && Boolean(settings.get("initial-advertise-peer-urls"));

/** A member publishes its client URLs after this wait, so an interrupted first start leaves it new. */
const isNewAndAlone = ({ id, state }: StoreMember): boolean => state.members.list().length <= 1 && !hasStarted(state.members.get(id));

/**
 * This runs while the peer port is open and the client ports are not. Peers that know this member's IDs stop it in the handshake.
 * After a restore or a move they expect other IDs, and then this function throws StartRefused. If they dial only after it has returned,
 * the member stops and logs the same code and advice, unless a client has written by then.
 */
export async function waitForFormerPeers(member: StoreMember, config: Founder, log: Log): Promise<void> {
  if (!isNewAndAlone(member)) return;
  log.info("waiting for members of an existing cluster before serving a new one", { waitMs: WAIT_MS });
  await retireIfDialled(member, config, WAIT_MS, () => isNewAndAlone(member));
  if (!isNewAndAlone(member)) return;
  retireIfDialled(member, config, LATE_PEERS_MS, () => member.handshakeRejections.hasNoClientWrites).catch(member.parts.fatal);
}

async function retireIfDialled(member: StoreMember, config: Founder, withinMs: number, applies: () => boolean): Promise<void> {
  const deadlineMs = member.nowMs() + withinMs;
  while (member.nowMs() < deadlineMs) {
    await pause(member.parts.host.clock, POLL_MS);
    if (member.stopped || !applies()) return;
    if (!member.peers.wasDialledAsOtherMember || !member.handshakeRejections.hasNoClientWrites) continue;
    // A service manager would otherwise restart the member until its peers once dial too late.
    await member.handshakeRejections.retireWipedDirectory();
    throw refusal(config);
  }
}

function refusal({ name, dataDir, cluster }: Founder): StartRefused {
  const peerUrls = cluster.masters.flatMap((master) => master.advertisePeerUrls);
  return new StartRefused({
    reason: "lostData",
    what: `a running cluster has a member at ${peerUrls}: ${name} would bootstrap a second one. If a new cluster is intended, stop all members whose --initial-cluster or data lists that address, and move this directory away`,
    fix: advise("memberLost", "etcd", { name, dataDir, peerUrls }),
  });
}
