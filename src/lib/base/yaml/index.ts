export { listAliasedPaths } from "./anchors.js";
export { listOverridden } from "./duplicates.js";
export { errorAt, expectKeys, expectMapping, type YamlFile } from "./fields.js";
export {
  readYaml,
  readYamlDocuments,
  readYamlSteps,
  YAML_NESTING_MAX,
  YAML_TOKENS_MAX,
  type YamlReadError,
  type YamlReadResult,
} from "./read.js";
