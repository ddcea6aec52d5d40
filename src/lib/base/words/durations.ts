const UNITS = [
  ["d", 86_400],
  ["h", 3_600],
  ["m", 60],
  ["s", 1],
] as const;
/** Returns the largest unit, and also the next one while the first number has one digit, such as "3h20m" or "12d". */
export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  const i = UNITS.findIndex(([, size]) => seconds >= size);
  const [unit, size] = UNITS[i] ?? ["s", 1];
  const n = Math.floor(seconds / size);
  const next = UNITS[i + 1];
  const rest = next === undefined || n >= 10 ? 0 : Math.floor((seconds % size) / next[1]);
  return rest === 0 ? `${n}${unit}` : `${n}${unit}${rest}${next?.[0]}`;
}

const EXACT_UNITS = Object.entries({ h: 3_600_000, m: 60_000, s: 1_000 });
/** Returns a value for a flag or a setting, in the largest unit that loses nothing, such as "90s" or "2h". */
export function formatExactDuration(ms: number): string {
  if (ms === 0) return "0s";
  const [unit, unitMs] = EXACT_UNITS.find(([, size]) => ms % size === 0) ?? ["ms", 1];
  return `${ms / unitMs}${unit}`;
}
