import { utf8, utf8Text } from "../../../lib/base/index.js";
import { askPeerPort, type PeerSecurity } from "../../../lib/host/node/index.js";

/** On the peer port. Request and response are a `Standing` as JSON; an empty request only asks. Releases before 0.5.0 do not answer. */
export const STANDING_PATH = "/trimast.Master/Standing";
const STANDING_BYTES_MAX = 64 * 1024;
export const STANDING_MS_MAX = 3_000;

/** Whether a member lacks entries that it acknowledged. */
export type Loss = "none" | "possible" | "proven";

/** What a master says of itself to one that it has no link with. Ids are hexadecimal. */
export interface Standing {
  readonly name: string;
  readonly clusterId: string;
  readonly memberIds: readonly string[];
  readonly quorumAgeMs: number;
  readonly loss: Loss;
  /** Ids of the successors in spite of which it goes on. */
  readonly overruled: readonly string[];
  /** Present if `recover` made its cluster. */
  readonly recovery?: { readonly ageMs: number; readonly ancestors: readonly string[] } | undefined;
}

export const encodeStanding = (standing: Standing | undefined): Uint8Array => utf8(JSON.stringify(standing ?? null));

const isId = (value: unknown): boolean => typeof value === "string" && /^[0-9a-f]{1,16}$/.test(value);
const areIds = (value: unknown): boolean => Array.isArray(value) && value.every(isId);

/** Ids become file names, so they are checked. */
export function decodeStanding(bytes: Uint8Array): Standing | undefined {
  if (bytes.length > STANDING_BYTES_MAX) return undefined;
  try {
    const standing = JSON.parse(utf8Text(bytes)) as Standing;
    const { name, clusterId, memberIds, quorumAgeMs, overruled, recovery = { ageMs: 0, ancestors: [] } } = standing;
    const hasIds = [[clusterId], memberIds, overruled, recovery.ancestors].every(areIds);
    return hasIds && typeof name === "string" && [quorumAgeMs, recovery.ageMs].every(Number.isFinite) ? standing : undefined;
  } catch {
    return undefined;
  }
}

export async function askStanding(url: string, security: PeerSecurity | undefined, own?: Standing): Promise<Standing | undefined> {
  const limits = { timeoutMs: STANDING_MS_MAX, answerBytesMax: STANDING_BYTES_MAX };
  const bytes = await askPeerPort(url, { path: STANDING_PATH, request: encodeStanding(own), security, ...limits });
  return bytes && decodeStanding(bytes);
}
