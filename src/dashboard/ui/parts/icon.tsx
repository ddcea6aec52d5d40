/** The SVG path of each dashboard icon, drawn as strokes on a 16 by 16 grid. */
const PATHS = {
  quorum:
    "M8 2a1.8 1.8 0 100 3.6A1.8 1.8 0 008 2M3 10.4a1.8 1.8 0 100 3.6 1.8 1.8 0 000-3.6M13 10.4a1.8 1.8 0 100 3.6 1.8 1.8 0 000-3.6M7 5.5l-3 5M9 5.5l3 5M5 12.2h6",
  clients: "M5.5 1.5v3M10.5 1.5v3M3.5 4.5h9V7a4.5 4.5 0 01-9 0zM8 11.5v3",
  objects: "M8 1.5l5.5 3v7L8 14.5l-5.5-3v-7zM2.5 4.5L8 7.5l5.5-3M8 7.5v7",
  time: "M8 2a6 6 0 100 12A6 6 0 008 2M8 4.8V8l2.2 1.5",
  // A question mark, for the "Why" page, which explains problems such as unscheduled pods.
  why: "M8 2a6 6 0 100 12A6 6 0 008 2M6.3 6.5A1.7 1.7 0 118 8.2V9M8 11.2v.1",
  store: "M2.5 4c0-2.7 11-2.7 11 0s-11 2.7-11 0v8c0 2.7 11 2.7 11 0V4M2.5 8c0 2.7 11 2.7 11 0",
  requests: "M2 5h11l-2.5-2.5M14 11H3l2.5 2.5",
  doctor: "M1.5 8.5h3L6.3 3l3.4 10 1.8-4.5h3",
  find: "M7 2.5a4.5 4.5 0 100 9 4.5 4.5 0 000-9M10.3 10.3L14 14",
  // An arrow out of a door, for the "Sign out" button.
  leave: "M6.5 2.5h-4v11h4M6.5 8H14l-3-3M14 8l-3 3",
  fault: "M9 1.5L3 9h4.5L7 14.5 13 7H8.5z",
} as const;
export type IconName = keyof typeof PATHS;

/** Icons are hidden from screen readers, because the element that contains an icon has its own text or label. */
export const Icon = ({ name }: { readonly name: IconName }) => (
  <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
    <path d={PATHS[name]} />
  </svg>
);
