import type { ComponentType } from "preact";
import type { IconName } from "./parts/icon.tsx";

/** One row a page: the navigation, the keys and the palette are made of it. */
export interface Page {
  /** The path follows #/ in the URL, and may be followed by more segments. It also names the page's icon. */
  readonly path: IconName;
  readonly title: string;
  /** What it is for, in a few words. */
  readonly about: string;
  /** `g` and then this key opens it. */
  readonly key: string;
  readonly load: () => Promise<{ readonly Page: ComponentType<PageProps> }>;
}
export interface PageProps {
  /** The address behind the page's own path, decoded. */
  readonly rest: readonly string[];
}

export const PAGES: readonly Page[] = [
  { path: "quorum", title: "Quorum", about: "masters, and what may still fail", key: "q", load: () => import("./quorum/page.tsx") },
  {
    path: "clients",
    title: "Clients",
    about: "their watches and conduct, and faults to aim at them",
    key: "c",
    load: () => import("./clients/page.tsx"),
  },
  {
    path: "objects",
    title: "Objects",
    about: "all kinds, live: logs, terminals, edits",
    key: "o",
    load: () => import("./explorer/page.tsx"),
  },
  {
    path: "time",
    title: "Time machine",
    about: "the cluster as it was, and who changed it",
    key: "t",
    load: () => import("./time/page.tsx"),
  },
  {
    path: "why",
    title: "Why",
    about: "pods without a node, refused writes, objects that do not end",
    key: "w",
    load: () => import("./why/page.tsx"),
  },
  { path: "store", title: "Store", about: "keys and their history, leases, sizes", key: "s", load: () => import("./store/page.tsx") },
  {
    path: "requests",
    title: "Requests",
    about: "rate and time by verb and kind, slow and refused ones",
    key: "r",
    load: () => import("./requests/page.tsx"),
  },
  {
    path: "doctor",
    title: "Doctor",
    about: "configuration, certificates, a report for a fault",
    key: "d",
    load: () => import("./doctor/page.tsx"),
  },
];

/** An unknown path opens the first page. */
export const pageAt = (path: string): Page => PAGES.find((page) => page.path === path) ?? (PAGES[0] as Page);
