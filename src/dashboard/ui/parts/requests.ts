import type { RequestsFrame } from "../../server/feed/index.ts";
import { useFrame } from "./follow.ts";
import { knownUnless, type Read } from "./read.ts";

/** Returns the recent requests of all masters, which are incomplete if one of them did not report. */
export function useRequests(): Read<RequestsFrame> {
  const read = useFrame("requests");
  if (read.kind !== "known") return read;
  const { unknown = [] } = read.value;
  return knownUnless(read.value, unknown.length > 0 && `The requests to ${unknown.join(", ")} are unknown.`);
}
