import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { browserProgram } from "./browser.ts";

/** Playwright does not look on the path. */
function wholePath(program: string | undefined): string | undefined {
  if (program === undefined || program.includes("/")) return program;
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.map((folder) => join(folder, program)).find((file) => existsSync(file));
}
const PROGRAM = wholePath(browserProgram());
/** Reason to skip: people without a browser see how many tests that were. */
export const hasBrowser = PROGRAM !== undefined;

/** Loopback alone, and none of the connections that a browser makes for itself. */
const QUIET = [
  ...["--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
  ...["--disable-default-apps", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
  ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
];

export async function openBrowser(): Promise<Browser> {
  const { chromium } = await import("playwright-core");
  return chromium.launch({ executablePath: PROGRAM as string, args: QUIET });
}

/** What the page complained of; a test that ends with some has failed. */
export function complaintsOf(page: Page): readonly string[] {
  const complaints: string[] = [];
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("console", (message) => {
    // A request that was refused, or a master that died, is no fault of the page.
    if (message.type() === "error" && !/^Failed to load resource|WebSocket connection/.test(message.text()))
      complaints.push(message.text());
  });
  return complaints;
}

/** The dashboard may print these sentences only after a complete read. */
export const CLAIMS_OF_NOTHING =
  /No object is stuck|No pod waits|No write was refused|There was nothing|No config maps|No keys|No client yet|^None\.$/m;
