import { signal } from "@preact/signals";
import type { About } from "../../server/feed/index.js";
import { fetchJson } from "../api.js";

/**
 * Holds the response of /trimast/about: the cluster's name, version, data directory and settings. It stays undefined if the
 * request fails, for example because the user may not read this information.
 */
export const clusterInfo = signal<About | undefined>(undefined);

export function fetchClusterInfo(): void {
  fetchJson<About>("/trimast/about").then(
    (response) => {
      clusterInfo.value = response;
    },
    () => {},
  );
}
