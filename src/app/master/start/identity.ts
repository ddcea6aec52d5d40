import { clusterId, hexId, memberId } from "../../../lib/base/index.js";
import type { Disk } from "../../../lib/host/index.js";
import { EtcdError, type Member } from "../../../store/etcd/api/index.js";
import { readMemberIdentity, WrongDirectory } from "../../../store/etcd/member/index.js";
import type { RemoteTls } from "../../../store/etcd/rpc/client/index.js";
import { type ClusterSpec, IDENTITY_FILE, type MasterSpec } from "../../cluster/index.js";
import { refuseEarlierLife, refuseStartedMember } from "./birth.js";
import { refuseEtcdMembers } from "./foreign.js";
import { type Ids, readIdentityFile, type StoredIds, WAL_DIRECTORY, writeIdentity } from "./identity-file.js";
import { clusterIdOf, foundersOf, memberIdOf } from "./ids.js";
import { askPeers } from "./peer-answers.js";
import type { Identity, StartPlace } from "./start-context.js";

export { type Identity, WAL_DIRECTORY };

const JOIN_TIMEOUT_MS = 5_000;

/** A founder's follows from the configuration. One that was added later got its id from the cluster: it asks, and remembers, because the
 *  others may be away at its next start. `identityFromData`: existing data identifies the member, whatever the configuration says. */
export async function identityOf(
  place: StartPlace,
  how: { readonly joins: boolean; readonly identityFromData: boolean },
): Promise<Identity> {
  const { cluster, spec, disk } = place;
  const founder = founderIdentity(cluster, spec);
  const file = await readIdentityFile(disk);
  const isRestored = typeof file === "object" && file.founders !== undefined;
  const withIds = (ids: Ids): Identity => ({
    id: ids.id,
    clusterId: ids.clusterId,
    members: founder.members.map((m) => (m.id === founder.id ? { ...m, id: ids.id } : m)),
    founder: false,
    isRestored,
  });
  const known = how.joins || how.identityFromData ? await readMemberIdentity(disk, WAL_DIRECTORY) : undefined;
  if (known !== undefined) {
    const ids = { id: memberId(known.memberId), clusterId: clusterId(known.clusterId) };
    return ids.id === founder.id && ids.clusterId === founder.clusterId ? founder : withIds(ids);
  }
  if (file === "damaged") return withIds(await fromLog(disk));
  if (file === "absent") return how.joins ? joinCluster(place, founder) : founder;
  if (!how.joins && !how.identityFromData) refuseOtherConfiguration(file, founder);
  return withIds(file);
}

/** A restored member is held to the configuration that it was restored with, as a founder is. */
function refuseOtherConfiguration({ id, clusterId: cluster, founders }: StoredIds, founder: Identity): void {
  if (founders === undefined || (founders === founder.clusterId && id === founder.id)) return;
  throw new WrongDirectory(
    `the data directory belongs to member ${hexId(id)} of cluster ${hexId(cluster)}, which was restored with other masters: use another data directory, or the configuration it was made with`,
  );
}

async function joinCluster(place: StartPlace, founder: Identity): Promise<Identity> {
  const { cluster, spec, security } = place;
  await refuseEtcdMembers(cluster, spec, security.peer);
  const others = cluster.masters.filter((m) => m.name !== spec.name);
  // etcd's --initial-cluster names peer addresses alone: the peer port answers this one question too.
  const peers = others.flatMap((m) => m.advertisePeerUrls);
  const asPeer = security.asPeer ?? security.asClient;
  const endpoints = others.flatMap((m) => (m.advertiseClientUrls.length > 0 ? m.advertiseClientUrls : m.advertisePeerUrls));
  if (endpoints.length === 0) return { ...founder, founder: false };
  const asClient = others.some((m) => m.advertiseClientUrls.length > 0);
  const identity = await ask(endpoints, spec, { tls: asClient ? security.asClient : asPeer, arePeerPorts: !asClient }).catch(
    (error: unknown) => {
      // With authentication on, client ports answer users only, and a joining member is none.
      if (error instanceof EtcdError && error.code === "userEmpty") return ask(peers, spec, { tls: asPeer, arePeerPorts: true });
      throw error;
    },
  );
  // Before the id is stored: after a refusal the member is added again, and gets another one.
  refuseEarlierLife({ ...place, identity });
  refuseStartedMember({ ...place, identity }, identity.members);
  await writeIdentity(place.disk, identity);
  return identity;
}

function founderIdentity(cluster: ClusterSpec, spec: MasterSpec): Identity {
  const members = foundersOf(cluster);
  const id = memberIdOf(spec.advertisePeerUrls, cluster.store.token);
  return { id, clusterId: clusterIdOf(members.map((m) => m.id)), members, founder: true, isRestored: false };
}

/** The promise record and each segment of the log say whose they are: the file is made again from them. */
async function fromLog(disk: Disk): Promise<Ids> {
  const found = await readMemberIdentity(disk, WAL_DIRECTORY);
  if (found === undefined)
    throw new Error(`${IDENTITY_FILE} is damaged, and no log says who this member is: move its directory away, remove and add the member`);
  const ids = { id: memberId(found.memberId), clusterId: clusterId(found.clusterId) };
  await writeIdentity(disk, ids);
  return ids;
}

/** As a member, whose user a busy peer need not look up. Undefined if none answers. */
async function listAsMember(urls: readonly string[], linearizable: boolean) {
  const askOne = async (url: string) => {
    const [answer] = await askPeers([{ name: "", peerUrls: [url] }], { security: undefined, linearizable });
    if (answer === undefined) throw new Error(`${url} does not answer`);
    return { header: { clusterId: answer.clusterId }, members: answer.members.map((m): Member => ({ ...m, id: memberId(m.id) })) };
  };
  return Promise.any(urls.map(askOne)).catch(() => undefined);
}

interface Asking {
  readonly tls: RemoteTls | undefined;
  readonly arePeerPorts: boolean;
}

async function ask(endpoints: readonly string[], spec: MasterSpec, { tls, arePeerPorts }: Asking): Promise<Identity> {
  // Most starts are those of founders, which need not ask.
  const { RemoteEtcd } = await import("../../../store/etcd/rpc/client/index.js");
  const api = new RemoteEtcd({ endpoints, ...(tls === undefined ? {} : { tls }) });
  try {
    const soon = () => ({ deadlineMonotonicMs: performance.now() + JOIN_TIMEOUT_MS });
    const isMine = (m: Member): boolean => m.peerUrls.some((u) => spec.advertisePeerUrls.includes(u));
    // The client also says why there is no answer.
    const listMembers = async (linearizable: boolean) =>
      (arePeerPorts && tls === undefined ? await listAsMember(endpoints, linearizable) : undefined) ??
      api.memberList(soon(), { linearizable });
    const seen = await listMembers(false);
    // The only other voter knows all there is to know, and has no majority until this member is there: a linearizable read would wait for it.
    const knowsAll = seen.members.some(isMine) && seen.members.filter((m) => !m.isLearner && !isMine(m)).length === 1;
    const list = knowsAll ? seen : await listMembers(true);
    const mine = list.members.find(isMine);
    if (!mine) {
      throw new Error(
        `the cluster has no member at ${spec.advertisePeerUrls.join()}: add it first (etcdctl member add ${spec.name} --peer-urls=${spec.advertisePeerUrls.join()})`,
      );
    }
    return { id: mine.id, clusterId: list.header.clusterId, members: list.members, founder: false, isRestored: false };
  } finally {
    api.close();
  }
}
