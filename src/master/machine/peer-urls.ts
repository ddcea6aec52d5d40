import type { MemberId } from "../../lib/base/index.js";
import type { Member } from "../../store/etcd/api/index.js";
import { httpsUrl } from "./address.js";
import { hostOf } from "./settings.js";

type MemberEntry = Pick<Member, "id" | "peerUrls">;
/** A placeholder port on which no master listens. */
const PLACEHOLDER_PORT = 1;

/**
 * Returns the peer URLs that a master should write into its member entry after its IP address has changed, or undefined
 * if the entry already has `currentUrls`, the URLs at its new address. Duplicate peer URLs are rejected, so two masters
 * that have swapped addresses would deadlock. To avoid that, a master whose old URL is now used by a peer (`connectedUrls`)
 * first frees it by switching to a placeholder port.
 */
export function nextPeerUrls(
  self: { readonly id: MemberId; readonly currentUrls: readonly string[] },
  members: readonly MemberEntry[],
  connectedUrls: readonly string[],
): readonly string[] | undefined {
  const listedUrls = members.find(({ id }) => id === self.id)?.peerUrls ?? [];
  if (listedUrls.join() === self.currentUrls.join()) return undefined;
  const isTaken = members.some(({ id, peerUrls }) => id !== self.id && peerUrls.some((url) => self.currentUrls.includes(url)));
  const isOldUrlInUse = listedUrls.some((url) => connectedUrls.includes(url));
  return isTaken && isOldUrlInUse ? self.currentUrls.map((url) => httpsUrl(hostOf(url), PLACEHOLDER_PORT)) : self.currentUrls;
}
