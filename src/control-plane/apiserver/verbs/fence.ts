import { badRequest, isObject, type Json } from "../../../kube/meta/index.ts";
import { getStorageCodec, keyOf } from "../registry/index.ts";
import type { ServedVersion } from "../resources/index.ts";
import type { WriteFence } from "../storage/index.ts";
import type { Exchange } from "./exchange.ts";

/** "NAMESPACE/NAME;UID/TRANSITIONS/HOLDER": the Lease and the acquisition under which a loop writes. */
const HEADER = "trimast-fence";
const SHAPE = /^([^/;]+)\/([^/;]+);([^/;]+)\/(\d+)\/(.+)$/;

/** A loop sends the same one with each of its writes. */
const last = new WeakMap<Exchange["api"], { readonly text: string; readonly fence: WriteFence }>();

/** What a write that carries a fence depends on; undefined: it carries none. */
export function fenceOf(x: Exchange): WriteFence | undefined {
  const text = x.request.header(HEADER);
  if (text === undefined) return undefined;
  const known = last.get(x.api);
  if (known?.text === text) return known.fence;
  const fence = readFence(x, text);
  last.set(x.api, { text, fence });
  return fence;
}
function readFence(x: Exchange, text: string): WriteFence {
  const [, namespace = "", name = "", uid, transitions, holder] = SHAPE.exec(text) ?? [];
  const row = x.api.table.row("coordination.k8s.io", "leases");
  if (uid === undefined || row === undefined) throw badRequest(`${HEADER}: write NAMESPACE/NAME;UID/TRANSITIONS/HOLDER of a Lease`);
  const target = { row, version: row.versions[0] as ServedVersion, namespace, name, part: undefined };
  return {
    key: keyOf(target),
    lease: `${namespace}/${name}`,
    holds: (lease) => {
      const { metadata, spec } = lease.object(getStorageCodec(row).decode);
      const held = isObject(spec as Json) ? (spec as { holderIdentity?: string; leaseTransitions?: number }) : {};
      return metadata.uid === uid && (held.leaseTransitions ?? 0) === Number(transitions) && held.holderIdentity === holder;
    },
  };
}
