import type { MemberId } from "../../lib/base/index.ts";
import type { Member } from "../../store/etcd/api/index.ts";
import { httpsUrl } from "./address.ts";
import { hostOf } from "./settings.ts";

type MemberEntry = Pick<Member, "id" | "peerUrls">;
/** A placeholder port on which no master listens. */
const PLACEHOLDER_PORT = 1;

/**
 * Returns the peer URLs that a master (a control-plane machine) should write into its entry in the store's member list after its IP
 * address has changed. Returns undefined if the entry already has `currentUrls`, the URLs at its new address. `connectedUrls` are the
 * URLs at which it is connected to other masters.
 *
 * The store rejects duplicate peer URLs, so two masters that have swapped addresses would each wait for the other to update its entry.
 * In that case this master first frees its old URL by switching to a placeholder port.
 */
export function nextPeerUrls(
  self: { readonly id: MemberId; readonly currentUrls: readonly string[] },
  members: readonly MemberEntry[],
  connectedUrls: readonly string[],
): readonly string[] | undefined {
  const listedUrls = members.find(({ id }) => id === self.id)?.peerUrls ?? [];
  if (listedUrls.join() === self.currentUrls.join()) return undefined;
  const isNewUrlListedForPeer = members.some(
    ({ id, peerUrls }) => id !== self.id && peerUrls.some((url) => self.currentUrls.includes(url)),
  );
  const isPeerAtOldUrl = listedUrls.some((url) => connectedUrls.includes(url));
  return isNewUrlListedForPeer && isPeerAtOldUrl
    ? self.currentUrls.map((url) => httpsUrl(hostOf(url), PLACEHOLDER_PORT))
    : self.currentUrls;
}
