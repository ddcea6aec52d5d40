import type { Bytes } from "../../base/index.ts";

/** One "-----BEGIN type-----" block. */
export interface PemBlock {
  readonly type: string;
  readonly hasHeaders: boolean;
  readonly bytes: Bytes;
}
const BLOCK = /(?:^|\n)-----BEGIN ([^\n]*?)-----[ \t\r]*\n((?:(?!-----)[^\n]*\n)*)-----END \1-----[ \t\r]*(?=\n|$)/g;
const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;
const LINE_CHARACTERS = 64;

/** The blocks that Go's pem package finds: each mark has a line of its own. Other text, and blocks that cannot be read, are skipped. */
export function pemBlocks(text: string): readonly PemBlock[] {
  return [...text.matchAll(BLOCK)].flatMap(([, type, body]) => {
    const lines = (body ?? "").split("\n");
    const content = lines.filter((l) => !l.includes(":"));
    const base64 = content.join("").replace(/\s/g, "");
    if (!BASE64.test(base64)) return [];
    return [{ type: type ?? "", hasHeaders: content.length < lines.length, bytes: Uint8Array.from(Buffer.from(base64, "base64")) }];
  });
}

/** The certificates in a bundle, each as PEM. OpenSSL finds marks anywhere in a line, and so does this. */
export const certificatePems = (bundle: string): readonly string[] =>
  bundle.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];

/** The bytes between the first marks of this type, wherever they are in a line; undefined if there are none. */
export function readPem(text: string, type: string): Bytes | undefined {
  const begin = `-----BEGIN ${type}-----`;
  const start = text.indexOf(begin);
  const end = text.indexOf(`-----END ${type}-----`, start + begin.length);
  return start < 0 || end < 0 ? undefined : Buffer.from(text.slice(start + begin.length, end), "base64");
}

export function writePem(type: string, bytes: Bytes): string {
  const base64 = Buffer.from(bytes).toString("base64");
  const lines = Array.from({ length: Math.ceil(base64.length / LINE_CHARACTERS) }, (_, i) =>
    base64.slice(i * LINE_CHARACTERS, (i + 1) * LINE_CHARACTERS),
  );
  return `-----BEGIN ${type}-----\n${lines.join("\n")}\n-----END ${type}-----\n`;
}
