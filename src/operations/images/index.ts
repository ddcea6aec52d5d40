export { buildImages, chooseEngine, ENGINES, type Engine } from "./build.ts";
export { importArchive } from "./import.ts";
export { findNodes, type LocalNode, type NodeLocation, needsUserNamespace, withImages } from "./nodes.ts";
