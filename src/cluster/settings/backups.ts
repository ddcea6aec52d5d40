import { defaultsOf, key, type Part, type Settings } from "./key.ts";
import * as value from "./values.ts";

// These are the keys of `spec.backups` in the cluster's configuration file, which control the masters' scheduled
// snapshots of the store. `about` is a key's description in the generated reference and JSON schema.

const INTERVAL_MS_MIN = 1_000;

export const BACKUP_KEYS = {
  enabled: key({ type: value.boolean, default: true, about: "whether masters save backups automatically" }),
  folder: key({
    type: value.file,
    about: "where each master creates a folder for its backups, such as another disk; relative to this file",
    defaultNote: "`backups` in the data directory",
  }),
  intervalMs: key({ key: "interval", type: value.duration, default: "6h", about: "time between two backups of a master, at least 1s" }),
  keep: key({
    type: value.integer({ minimum: 1 }),
    default: 5,
    about: "how many scheduled backups each master keeps; the same limit applies separately to pre-upgrade backups",
  }),
  diskPercent: key({
    type: value.integer({ minimum: 1, maximum: 100 }),
    default: 10,
    about: "share of the folder's disk that a master's backups may take; the oldest are deleted to stay within it",
  }),
};
export type BackupSettings = Omit<Settings<typeof BACKUP_KEYS>, "folder"> & { readonly folder?: string };
export const DEFAULT_BACKUPS: BackupSettings = defaultsOf(BACKUP_KEYS);

/** Applies the defaults to the values from the configuration file, and validates the result. */
export function parseBackupSettings({ values, refuse: createErrorAtKey }: Part<typeof BACKUP_KEYS>): BackupSettings {
  const settings = { ...DEFAULT_BACKUPS, ...values };
  if (settings.intervalMs < INTERVAL_MS_MIN)
    throw createErrorAtKey("interval: must be at least 1s; to turn backups off, set `enabled: false`", "intervalMs");
  return settings;
}
