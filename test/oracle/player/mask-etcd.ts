// Masks etcd's answers: IDs and terms differ between runs, and revisions count from the start of the scenario (R0).
import { isList, isObject, type Json, sortedEntries } from "./json.ts";
import { maskText } from "./mask-text.ts";

const IDS = new Set([
  ...["cluster_id", "member_id", "leader", "ID", "lease", "hash", "compact_hash", "dbSize", "dbSizeInUse", "db_size"],
  ...["raft_term", "raft_index", "raft_applied_index", "raftTerm", "raftIndex", "raftAppliedIndex"],
]);
const REVISIONS = new Set(["revision", "create_revision", "mod_revision", "compact_revision", "compactRevision", "start_revision"]);
const ID_FIELD =
  /"(ClusterID|MemberID|RaftTerm|RaftIndex|RaftAppliedIndex|Leader|DBSize|DBSizeInUse|Hash|HashRevision|CompactHash|Lease|ID|LeaseID)" ?: ?[1-9]\d*/gi;
const REVISION_FIELD =
  /("(?:Revision|CreateRevision|ModRevision|CompactRevision|StartRevision)" ?: ?|compacted revision |"?revision"?[:=] ?)(\d+)/gi;

/** The masks of one scenario. */
export class EtcdMasks {
  readonly #firstRevision: number;
  /** An ID is named after the field in which it first appeared, which shows that `leader` is the same as `member_id`. */
  readonly #names = new Map<string, string>();
  constructor(firstRevision: number) {
    this.#firstRevision = firstRevision;
  }

  json(value: Json, key = ""): Json {
    if (isList(value)) return value.map((item) => this.json(item, key));
    if (isObject(value)) return Object.fromEntries(sortedEntries(value).map(([name, inner]) => [name, this.json(inner, name)]));
    if (IDS.has(key) && String(value) !== "0") return this.#nameOf(String(value), key);
    const revision = REVISIONS.has(key) ? this.#relative(Number(value)) : undefined;
    return revision ?? (typeof value === "string" ? maskText(value) : value);
  }

  /** etcdctl's output, without its log lines. */
  text(output: string): string {
    const lines = output.split("\n").filter((line) => !line.startsWith('{"level":'));
    const masked = lines
      .join("\n")
      .replace(ID_FIELD, '"$1" : <id>')
      .replace(REVISION_FIELD, (_, label: string, digits: string) => label + (this.#relative(Number(digits)) ?? digits))
      .replace(/\b[0-9a-f]{15,16}\b/g, "<id>")
      .replace(/\b[1-9]\d{17,19}\b/g, "<id>")
      .replace(/-{3,}/g, "---");
    return maskText(masked);
  }

  #relative(revision: number): string | undefined {
    return revision > 1 && revision >= this.#firstRevision ? `R0+${revision - this.#firstRevision}` : undefined;
  }

  #nameOf(id: string, key: string): string {
    const name = this.#names.get(id) ?? `<${key}>`;
    this.#names.set(id, name);
    return name;
  }
}
