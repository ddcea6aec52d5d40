import { signal } from "@preact/signals";
import type { About } from "../../server/feed/index.js";
import { askJson } from "../api.js";

/** Holds the cluster's name and location. It stays undefined for a user who may not read them. */
export const about = signal<About | undefined>(undefined);

export function readAbout(): void {
  askJson<About>("/trimast/about").then(
    (answer) => {
      about.value = answer;
    },
    () => {},
  );
}
