import { findNodeSettingsProblem, type NodeSettings } from "../../kube/meta/index.ts";
import { HOLLOW_NODES_MAX } from "../limits/index.ts";
import { key, needed, type Part, type SectionList, sections } from "./key.ts";
import * as value from "./values.ts";

/** A number of hollow nodes that are alike. */
export interface NodeGroupSettings extends NodeSettings {
  readonly count: number;
}

/** Each group takes a process of its own. */
const NODE_GROUPS_MAX = 32;

const GROUP = {
  count: needed({
    type: value.integer({ minimum: 1, maximum: HOLLOW_NODES_MAX }),
    about: "number of nodes",
    missing: "a group of nodes needs a `count`",
  }),
  cpu: key({ type: value.quantity, about: "CPUs of each node", assumed: 32 }),
  memory: key({ type: value.quantity, about: "memory of each node", assumed: "256Gi" }),
  pods: key({ type: value.quantity, about: "pods that fit on each node", assumed: 110 }),
  resources: key({ type: value.pairs, about: "further capacity, such as `nvidia.com/gpu: 8`" }),
  labels: key({ type: value.pairs, about: "labels of each node" }),
  taints: key({ type: value.texts, about: "taints, each written as for `kubectl taint`" }),
  zone: key({ type: value.text, about: "the zone of all these nodes", defaultNote: "`zone-a`, `zone-b` and `zone-c` in turn" }),
};

function toGroup({ values, refuse }: Part<typeof GROUP>): NodeGroupSettings {
  const problem = findNodeSettingsProblem(values);
  if (problem !== undefined) throw refuse(`${problem.setting}: ${problem.why}`, problem.setting);
  return values;
}

const PARTS = sections(GROUP, { list: "a list of groups of nodes", item: "a group of nodes", schema: { maxItems: NODE_GROUPS_MAX } });
export const NODE_GROUPS: SectionList<readonly NodeGroupSettings[]> = {
  ...PARTS,
  make: (items) => {
    const parts = PARTS.make(items);
    const excess = parts[NODE_GROUPS_MAX];
    if (excess !== undefined) throw excess.refuse(`a cluster has at most ${NODE_GROUPS_MAX} groups of nodes`);
    return parts.map(toGroup);
  },
};
