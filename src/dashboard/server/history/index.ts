export { type Change, changeOf, type HistoryPage, type ShownDifference } from "./change.ts";
export {
  DIFFERENCES_MAX,
  type Difference,
  differences,
  type Fields,
  fieldOf,
  isFields,
  isList,
  type ListKeys,
  type Step,
  type Value,
} from "./difference.ts";
