export { buildImages, chooseEngine, ENGINES, type Engine } from "./build.js";
export { importArchive } from "./import.js";
export { findNodes, type LocalNode, type NodeLocation, needsUserNamespace, withImages } from "./nodes.js";
