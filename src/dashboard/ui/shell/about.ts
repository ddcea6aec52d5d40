import { signal } from "@preact/signals";
import type { About } from "../../server/feed/index.js";
import { fetchJson } from "../api.js";

/** Holds the cluster's name and location. It stays undefined for a user who may not read them. */
export const clusterInfo = signal<About | undefined>(undefined);

export function fetchClusterInfo(): void {
  fetchJson<About>("/trimast/about").then(
    (response) => {
      clusterInfo.value = response;
    },
    () => {},
  );
}
