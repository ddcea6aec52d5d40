import { bigintIfAltered, parseJson } from "../../lib/base/index.ts";

/**
 * kubectl accepts JSON objects that simply follow each other, as `jq '.items[]'` prints them. This puts YAML's separator between them.
 * Any other text is returned unchanged.
 */
export function separateJsonObjects(text: string): string {
  if (!text.trimStart().startsWith("{")) return text;
  const objects: string[] = [];
  let [start, depth, isInString] = [0, 0, false];
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === "\\" ? 1 : 0;
    else if (character === "{") depth++;
    else if (character === "}" && --depth === 0) {
      objects.push(text.slice(start, at + 1).trim());
      start = at + 1;
    }
  }
  // A YAML mapping in braces may have other quotes and comments, which this search does not know.
  const isStream = objects.length > 1 && text.slice(start).trim() === "" && objects.every(isJson);
  return isStream ? objects.join("\n---\n") : text;
}

function isJson(text: string): boolean {
  try {
    parseJson(text, bigintIfAltered);
    return true;
  } catch {
    return false;
  }
}
