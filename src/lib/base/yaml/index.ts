export { errorAt, expectKeys, expectMapping, type YamlFile } from "./fields.js";
export {
  readYaml,
  readYamlDocuments,
  readYamlSteps,
  YAML_NESTING_MAX,
  YAML_TOKENS_MAX,
  type YamlRead,
  type YamlReadError,
} from "./read.js";
