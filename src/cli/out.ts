import type { Bytes } from "../lib/base/index.ts";
import { PLAIN, printable, type Style, styleFor } from "./style.ts";

/** Where a verb's words go: data and results to standard output, errors to standard error. */
export interface Out {
  readonly style: Style;
  readonly errorStyle: Style;
  readonly isTty: boolean;
  /** This and `complain` escape control characters. */
  print(text: string): void;
  /** Prints data unchanged to a pipe or a file, and escaped to a terminal. A string gets a line feed, and bytes do not. */
  printData(data: string | Bytes): void;
  complain(text: string): void;
}

type Stream = Pick<NodeJS.WriteStream, "write"> & { readonly isTTY?: boolean };

export function processOut({
  env,
  stdout,
  stderr,
}: {
  readonly env: NodeJS.ProcessEnv;
  readonly stdout: Stream;
  readonly stderr: Stream;
} = process): Out {
  const [style, errorStyle] = [styleFor(env, stdout), styleFor(env, stderr)];
  const isTty = stdout.isTTY === true;
  return {
    style,
    errorStyle,
    isTty,
    print: (text) => void stdout.write(`${printable(style, text)}\n`),
    printData: (data) => {
      const chunk = typeof data === "string" ? `${data}\n` : data;
      stdout.write(isTty ? printable(PLAIN, Buffer.from(chunk).toString()) : chunk);
    },
    complain: (text) => void stderr.write(`${printable(errorStyle, text)}\n`),
  };
}
