/** Holds a word as the program would get it, without its quotes and escapes. */
export interface ShellWord {
  text: string;
  /** For each character of `text`, this has its position in the shell command. */
  readonly positions: number[];
  /** A `$` in the word may be literal, because the word has single quotes or escapes. */
  hasLiterals: boolean;
}

const OPERATORS = ";&|()<>`\n";

/**
 * Splits a shell command into the words of its simple commands, and expands nothing. Shell parsers do not report where a character came
 * from, which is needed to cut a secret out of the text. A quote that is never closed runs to the end.
 */
export function splitShellWords(command: string): readonly (readonly ShellWord[])[] {
  let words: ShellWord[] = [];
  const commands = [words];
  let word: ShellWord | undefined;
  let quote = "";
  for (let at = 0; at < command.length; at++) {
    const character = command.charAt(at);
    const isEscape = character === "\\" && (quote === "" || (quote === '"' && /["\\$`\n]/.test(command.charAt(at + 1))));
    if (isEscape && command.charAt(at + 1) === "\n") at++;
    else if (quote === "" && (OPERATORS.includes(character) || /\s/.test(character))) {
      word = undefined;
      if (!OPERATORS.includes(character)) continue;
      words = [];
      commands.push(words);
    } else {
      if (word === undefined) {
        word = { text: "", positions: [], hasLiterals: false };
        words.push(word);
      }
      word.hasLiterals ||= isEscape || quote === "'";
      if (character === quote) quote = "";
      else if (quote === "" && (character === "'" || character === '"')) quote = character;
      else {
        if (isEscape) at++;
        word.text += command.charAt(at);
        word.positions.push(at);
      }
    }
  }
  return commands;
}
