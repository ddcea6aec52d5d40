/** Quotes a word for a script. Every POSIX shell reads this form, whereas dash does not know the escapes of `shellQuote`. */
export const scriptQuote = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** Quotes a word for a shell, because users paste printed commands. */
export function shellQuote(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (!/[^\P{Cc}\t]/u.test(word)) return scriptQuote(word);
  // A control character cannot be printed as it is, and only the form $'...' has escapes. Octal ones work in every locale.
  const toOctal = (byte: number): string => `\\${byte.toString(8).padStart(3, "0")}`;
  const escaped = word
    .replace(/['\\]/g, "\\$&")
    .replace(/\p{Cc}/gu, (control) => Array.from(new TextEncoder().encode(control), toOctal).join(""));
  return `$'${escaped}'`;
}
