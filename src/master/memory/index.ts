export { SILENT } from "../../lib/host/index.ts";
export { describeMemoryCluster, MemoryFiles, type MemoryMember, openInMemory, openMember } from "./member.ts";
