import { type Bytes, hexId, type MemberId, memberId, utf8, utf8Text } from "../../../lib/base/index.ts";
import type { Member } from "../api/index.ts";

/** Members as etcd stores them: JSON in which ids are numbers of 64 bits, more than JSON.parse keeps. */

const isLess = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
type Pair = readonly [key: Bytes, value: Bytes];

export function memberPairs(members: readonly Member[]): readonly Pair[] {
  return [...members].sort((a, b) => isLess(hexId(a.id), hexId(b.id))).map((m) => [utf8(hexId(m.id)), utf8(memberJson(m))]);
}
export const idKeys = (ids: readonly MemberId[]): readonly Bytes[] => ids.map(hexId).sort(isLess).map(utf8);

function memberJson({ id, name, peerUrls, clientUrls, isLearner }: Member): string {
  const rest = {
    peerURLs: peerUrls,
    ...(isLearner ? { isLearner } : {}),
    ...(name === "" ? {} : { name }),
    ...(clientUrls.length === 0 ? {} : { clientURLs: clientUrls }),
  };
  return `{"id":${id},${JSON.stringify(rest).slice(1)}`;
}

/** raftpb.ConfState. */
export function confStateJson(members: readonly Member[]): string {
  const ids = (isLearner: boolean): string =>
    members
      .filter((m) => m.isLearner === isLearner)
      .map((m) => m.id)
      .join(",");
  const learners = ids(true);
  return `{"voters":[${ids(false)}]${learners === "" ? "" : `,"learners":[${learners}]`},"auto_leave":false}`;
}

/** The id comes from the key: the one in the JSON was rounded. Throws SyntaxError for what is no member. */
export function decodeMember(key: Bytes, value: Bytes): Member {
  const json: unknown = JSON.parse(utf8Text(value));
  const field = (name: string): unknown => (typeof json === "object" && json !== null ? Reflect.get(json, name) : undefined);
  const texts = (name: string): readonly string[] => {
    const list = field(name);
    return Array.isArray(list) ? list.filter((v) => typeof v === "string") : [];
  };
  const name = field("name");
  return {
    id: memberId(BigInt(`0x${utf8Text(key)}`)),
    name: typeof name === "string" ? name : "",
    peerUrls: texts("peerURLs"),
    clientUrls: texts("clientURLs"),
    isLearner: field("isLearner") === true,
  };
}
