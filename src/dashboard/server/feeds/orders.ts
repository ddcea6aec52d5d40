import type { ToMaster } from "../feed/index.ts";
import type { Sources } from "./sources.ts";

/** Whether a page's message is one that this version knows. */
export function isOrder(value: unknown, sources: Sources): value is ToMaster {
  if (typeof value !== "object" || value === null) return false;
  const { op, id, topic, args } = value as Readonly<Record<string, unknown>>;
  if (typeof id !== "number") return false;
  if (op === "close") return true;
  if (op !== "open" || typeof topic !== "string") return false;
  return topic === "get" ? isPath((args as Readonly<Record<string, unknown>> | undefined)?.["path"]) : Object.hasOwn(sources, topic);
}
const isPath = (value: unknown): boolean => typeof value === "string" && value.startsWith("/");
