import type { RequestsFrame } from "../../server/feed/index.js";
import { useFrame } from "./follow.js";
import { knownUnless, type Read } from "./read.js";

/** Returns the recent requests of all masters, which are incomplete if one of them did not report. */
export function useRequests(): Read<RequestsFrame> {
  const read = useFrame("requests");
  if (read.kind !== "known") return read;
  const { unknown = [] } = read.value;
  return knownUnless(read.value, unknown.length > 0 && `The requests to ${unknown.join(", ")} are unknown.`);
}
