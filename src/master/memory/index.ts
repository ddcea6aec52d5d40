export { SILENT } from "../../lib/host/index.js";
export { MemoryFiles, type MemoryMember, openInMemory, openMember } from "./member.js";
