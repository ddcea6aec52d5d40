import { Tokenizer, type TokenizerCallbacks } from "htmlparser2";
import { lookupTable } from "../../../lib/base/index.ts";

/** Attributes that are links, by their tags. Source: HTML 4.01 and HTML 5's index of attributes. */
const LINKS: Readonly<Record<string, readonly string[]>> = lookupTable({
  a: ["href"],
  applet: ["codebase"],
  area: ["href"],
  audio: ["src"],
  base: ["href"],
  blockquote: ["cite"],
  body: ["background"],
  button: ["formaction"],
  command: ["icon"],
  del: ["cite"],
  embed: ["src"],
  form: ["action"],
  frame: ["longdesc", "src"],
  head: ["profile"],
  html: ["manifest"],
  iframe: ["longdesc", "src"],
  img: ["longdesc", "src", "usemap"],
  input: ["src", "usemap", "formaction"],
  ins: ["cite"],
  link: ["href"],
  object: ["classid", "codebase", "data", "usemap"],
  q: ["cite"],
  script: ["src"],
  source: ["src"],
  video: ["poster", "src"],
});

/**
 * Applies `rewrite` to each link of the page and leaves everything else unchanged. It works in a single pass, so that a malicious page
 * cannot make it slow. Only the tokenizer is used, because a parser's stack of open tags would grow with the page.
 */
export function withLinks(html: string, rewrite: (link: string) => string): string {
  const parts: string[] = [];
  let [tag, attribute, copiedTo] = ["", "", 0];
  /** A tag that never ends is text, so its links are rewritten only at its end. */
  let links: (readonly [from: number, to: number])[] = [];
  const ignore = (): void => {};
  const endTag = (): void => {
    for (const [from, to] of links) {
      parts.push(html.slice(copiedTo, from), rewrite(html.slice(from, to)));
      copiedTo = to;
    }
    links = [];
  };
  const callbacks: TokenizerCallbacks = {
    onopentagname: (from, to) => {
      tag = html.slice(from, to).toLowerCase();
    },
    onattribname: (from, to) => {
      attribute = html.slice(from, to).toLowerCase();
    },
    onattribdata: (from, to) => {
      if (LINKS[tag]?.includes(attribute)) links.push([from, to]);
    },
    onopentagend: endTag,
    onselfclosingtag: endTag,
    ...{ onattribentity: ignore, onattribend: ignore, oncdata: ignore, onclosetag: ignore, oncomment: ignore },
    ...{ ondeclaration: ignore, onend: ignore, onprocessinginstruction: ignore, ontext: ignore, ontextentity: ignore },
  };
  new Tokenizer({ decodeEntities: false }, callbacks).write(html);
  return parts.join("") + html.slice(copiedTo);
}
