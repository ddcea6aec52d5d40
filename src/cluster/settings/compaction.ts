import type { AutoCompaction } from "../../store/etcd/member/index.ts";
import * as flag from "./flag-forms.ts";
import { defaultsOf, InvalidValue, key, type Part } from "./key.ts";
import * as value from "./values.ts";

/** Two keys that make one setting: the unit of `retention` depends on `mode`. */
export const AUTO_COMPACTION = {
  mode: key({
    type: value.oneOf("periodic", "revision"),
    default: "periodic",
    about: "by age, or by number of revisions",
    etcd: { names: ["auto-compaction-mode"], form: flag.text },
  }),
  retention: key({
    type: value.durationOrNumber,
    about: "a duration, or a number of revisions",
    defaultNote: "`1h`, or `1000` revisions",
    etcd: { names: ["auto-compaction-retention"], form: flag.text },
  }),
};
const USUAL = defaultsOf(AUTO_COMPACTION);
const AGE_MS = 3_600_000;
const REVISIONS = 1_000;

export function compactionOf({ values, refuse }: Part<typeof AUTO_COMPACTION>): AutoCompaction {
  const { mode = USUAL.mode, retention } = values;
  const unit = mode === "revision" ? value.integer({ minimum: 1 }) : value.duration;
  const amount = retention === undefined ? undefined : unit.read(retention, "");
  if (amount instanceof InvalidValue) throw refuse(`retention: ${amount.why}`, "retention");
  return mode === "revision" ? { kind: "revision", retention: amount ?? REVISIONS } : { kind: "periodic", retentionMs: amount ?? AGE_MS };
}
