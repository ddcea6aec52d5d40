export { lookup, lookupAll, replaceNodeLookup } from "./lookup.ts";
