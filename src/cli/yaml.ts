// Loaded when a verb needs it. By its own name the bundled package would arrive with nothing but a `default`.
export { stringify } from "yaml";
