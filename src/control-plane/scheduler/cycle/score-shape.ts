import { MAX_NODE_SCORE } from "./limits.ts";

/** A profile gives scores from 0 to 10 for some utilizations, in ascending order of utilization. */
export type ScoreShape = readonly { readonly utilization: number; readonly score: number }[];

const SHAPE_SCORE_MAX = 10;

/** Returns the node score for a utilization in percent, by linear interpolation. */
export function scoreOnShape(shape: ScoreShape, at: number): number {
  const scaled = (score: number): number => (score * MAX_NODE_SCORE) / SHAPE_SCORE_MAX;
  for (let i = 0; i < shape.length; i++) {
    const point = shape[i] as (typeof shape)[number];
    if (at > point.utilization) continue;
    const from = shape[i - 1];
    if (from === undefined) return scaled(point.score);
    const rise = (scaled(point.score) - scaled(from.score)) * (at - from.utilization);
    return scaled(from.score) + Math.trunc(rise / (point.utilization - from.utilization));
  }
  return scaled(shape.at(-1)?.score ?? 0);
}
