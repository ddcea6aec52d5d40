/** Standard base64 as Go's decoder takes it: padded, line breaks ignored, bits behind the last byte ignored. */
const DECODABLE = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/** The same bytes as they are printed; a number: the first byte that is wrong. */
export function canonicalBase64(text: string): string | number {
  // Node.js decodes leniently, so only a text that comes back unchanged is known to be valid.
  const printed = Buffer.from(text, "base64").toString("base64");
  if (printed === text) return text;
  if (DECODABLE.test(text.replace(/[\r\n]/g, ""))) return printed;
  const wrong = text.search(/[^A-Za-z0-9+/\r\n]/);
  return wrong < 0 ? text.length : wrong;
}
