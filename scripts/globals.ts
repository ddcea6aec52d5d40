// Bundled in place of the globals of the same names: those are getters, and asked for several times a request.
export { Buffer } from "node:buffer";
export { performance } from "node:perf_hooks";
export { default as process } from "node:process";
