import { totalmem } from "node:os";

/** The memory that this process can use: its container's limit, or else the machine's memory. Without a limit, Node.js reports 0, undefined or 2^64. */
export const usableMemoryBytes = (): number => Math.min(totalmem(), process.constrainedMemory?.() || Number.POSITIVE_INFINITY);
