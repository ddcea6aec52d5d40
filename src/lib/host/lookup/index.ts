export { lookup, lookupAll, replaceNodeLookup } from "./lookup.js";
