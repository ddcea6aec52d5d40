export { listAliasedPaths } from "./anchors.ts";
export { listOverridden } from "./duplicates.ts";
export { errorAt, expectKeys, expectMapping, type YamlFile } from "./fields.ts";
export {
  readYaml,
  readYamlDocumentSteps,
  readYamlDocuments,
  readYamlSteps,
  YAML_NESTING_MAX,
  YAML_TOKENS_MAX,
  type YamlReadError,
  type YamlReadResult,
} from "./read.ts";
