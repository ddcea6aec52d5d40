export { SILENT } from "../../lib/host/index.ts";
export { MemoryFiles, type MemoryMember, openInMemory, openMember } from "./member.ts";
