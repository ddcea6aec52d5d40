export { readYaml, YAML_NESTING_MAX, type YamlFault, type YamlRead } from "./read.js";
