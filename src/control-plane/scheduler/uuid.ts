import type { Random } from "../../lib/base/index.ts";

/** A UUID of version 4 from the scheduler's own random numbers, so that a simulation repeats it. */
export function uuidFrom(random: Random): string {
  const digits = Array.from({ length: 4 }, () => random.uint32().toString(16).padStart(8, "0")).join("");
  const variant = "89ab"[random.below(4)];
  return `${digits.slice(0, 8)}-${digits.slice(8, 12)}-4${digits.slice(13, 16)}-${variant}${digits.slice(17, 20)}-${digits.slice(20)}`;
}
