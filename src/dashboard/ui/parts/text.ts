const NUMBER = new Intl.NumberFormat("en");
export const formatNumber = (n: number): string => NUMBER.format(n);
/** "1 key", "2 keys". */
export const pluralize = (n: number, thing: string): string => `${formatNumber(n)} ${thing}${n === 1 ? "" : "s"}`;
export const megabytes = (bytes: number): string => `${(bytes / 1024 ** 2).toFixed(bytes < 10 * 1024 ** 2 ? 1 : 0)} MB`;

const UNITS = [
  ["d", 86_400],
  ["h", 3_600],
  ["m", 60],
  ["s", 1],
] as const;
/** As kubectl writes ages: the largest unit, and the next one while that is small. */
export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  const i = UNITS.findIndex(([, size]) => seconds >= size);
  const [unit, size] = UNITS[i] ?? ["s", 1];
  const n = Math.floor(seconds / size);
  const next = UNITS[i + 1];
  const rest = next === undefined || n >= 10 ? 0 : Math.floor((seconds % size) / next[1]);
  return rest === 0 ? `${n}${unit}` : `${n}${unit}${rest}${next?.[0]}`;
}

/** For a POSIX shell, because it is pasted. */
export function shellQuote(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (!/[^\P{Cc}\t]/u.test(word)) return `'${word.replaceAll("'", "'\\''")}'`;
  // A control character cannot be printed as it is, and only the form $'...' has escapes. Octal ones work in every locale.
  const toOctal = (byte: number): string => `\\${byte.toString(8).padStart(3, "0")}`;
  const escaped = word
    .replace(/['\\]/g, "\\$&")
    .replace(/\p{Cc}/gu, (control) => Array.from(new TextEncoder().encode(control), toOctal).join(""));
  return `$'${escaped}'`;
}
