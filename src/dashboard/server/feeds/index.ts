export { type FeedParts, Feeds } from "./feeds.ts";
export type { Source, Sources } from "./sources.ts";
