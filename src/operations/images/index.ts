export { buildImages, chooseEngine, ENGINES, type Engine } from "./build.js";
export { importArchive } from "./import.js";
export { findNodes, type LocalNode, type NodeLocation, needsNamespace, withImages } from "./nodes.js";
