/**
 * Characters that often appear in text pasted from a web page or a word processor. They look like YAML syntax, but are
 * parsed as ordinary text.
 */
const LOOKALIKES = [
  { characters: "\u00a0\u2007\u202f", name: "a no-break space", fix: "write a plain space" },
  {
    characters: "\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2008\u2009\u200a\u205f\u3000",
    name: "a typographic space",
    fix: "write a plain space",
  },
  { characters: "\u00ad\u200b\u200c\u200d\u200e\u200f\u2060\ufeff", name: "an invisible character", fix: "delete it" },
  { characters: "\u0085\u2028\u2029", name: "a Unicode line separator", fix: "write a plain line break" },
  { characters: "\u2018\u2019\u201c\u201d\u201e", name: "a curly quote", fix: "write a straight one" },
  { characters: "\u2010\u2011\u2013\u2014\u2212", name: "a typographic dash", fix: "write -" },
  { characters: "\uff1a", name: "a full-width colon", fix: "write :" },
] as const;

/**
 * Returns a hint to append to an error message if `text` contains such a character, and otherwise "". These characters
 * are valid YAML, so they are only reported as the likely cause of another error.
 */
export function describeLookalike(text: string, where: string): string {
  for (const { characters, name, fix } of LOOKALIKES) {
    const character = [...characters].find((candidate) => text.includes(candidate));
    if (character === undefined) continue;
    const code = character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
    return ` (${where} has ${name}, U+${code}: ${fix})`;
  }
  return "";
}
