import type { MemberId } from "../../lib/base/index.js";
import type { Member } from "../../store/etcd/api/index.js";
import { urlAt } from "./address.js";
import { hostOf } from "./settings.js";

type MemberEntry = Pick<Member, "id" | "peerUrls">;
/** A placeholder port on which no master listens. */
const PLACEHOLDER_PORT = 1;

/**
 * Returns the peer URLs that a master should write into its member entry after its IP address has changed to
 * `currentUrls`, or undefined if the entry is up to date. The member list refuses duplicate URLs, so two masters that
 * have swapped addresses would wait for each other. A master whose old URL is now used by a peer (`connectedUrls`)
 * therefore first releases it, by switching to a placeholder port.
 */
export function nextPeerUrls(
  own: { readonly id: MemberId; readonly present: readonly string[] },
  members: readonly MemberEntry[],
  connectedUrls: readonly string[],
): readonly string[] | undefined {
  const listedUrls = members.find(({ id }) => id === own.id)?.peerUrls ?? [];
  if (listedUrls.join() === own.present.join()) return undefined;
  const isTaken = members.some(({ id, peerUrls }) => id !== own.id && peerUrls.some((url) => own.present.includes(url)));
  const isOldUrlInUse = listedUrls.some((url) => connectedUrls.includes(url));
  return isTaken && isOldUrlInUse ? own.present.map((url) => urlAt(hostOf(url), PLACEHOLDER_PORT)) : own.present;
}
