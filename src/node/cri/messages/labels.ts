import type { Entry, EntryInit } from "../../../lib/wire/gen/cri-runtime.ts";
import type { Labels } from "../api/index.ts";

export const toEntries = (labels: Labels): readonly EntryInit[] => Object.entries(labels).map(([key, value]) => ({ key, value }));
export const labelsOf = (entries: readonly Entry[]): Labels => Object.fromEntries(entries.map(({ key, value }) => [key, value]));
