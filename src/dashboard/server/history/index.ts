export { type Change, changeOf, type HistoryPage } from "./change.ts";
export { type Difference, differences, type Value } from "./difference.ts";
