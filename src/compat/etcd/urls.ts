import { OperationError } from "../../operations/base/index.ts";

/** Returns the URL in the spelling from which IDs are derived, or undefined if it is invalid. */
export function normalizeUrl(text: string): string | undefined {
  const url = text.trim().replace(/^\w+:/, (scheme) => scheme.toLowerCase());
  if (/^unixs?:\/\/./.test(url)) return url;
  if (/^unixs?:\/?[^/]/.test(url)) return url.replace(":", "://");
  return /^https?:\/\/(\[[0-9a-fA-F:.]+\]|[\w.-]+):\d{1,5}\/?$/.test(url) ? url.replace(/\/$/, "") : undefined;
}

export function parseUrls(flag: string, list: string): readonly string[] {
  const urls = list.split(",").map((text) => {
    const url = normalizeUrl(text);
    if (url !== undefined) return url;
    const hasOtherScheme = /^(?!https?:)\w+:\/\//.test(text.trim());
    const why = hasOtherScheme ? "URL scheme must be http, https, unix, or unixs" : "URL must be http://host:port";
    throw new OperationError("wrongValue", `invalid value "${list}" for flag --${flag}: ${why}`, {
      fix: `--${flag} http://127.0.0.1:2379`,
    });
  });
  return [...new Set(urls)];
}
