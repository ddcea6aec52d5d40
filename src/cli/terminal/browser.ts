import { startChild } from "../../lib/host/programs/index.js";

const OPENERS: Readonly<Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>>> = {
  darwin: ["open"],
  win32: ["rundll32", "url.dll,FileProtocolHandler"],
};

/** In the user's browser, if there is one. The link is printed anyway. */
export function openInBrowser(link: string): void {
  const [program, ...args] = OPENERS[process.platform] ?? ["xdg-open"];
  startChild(program, [...args, link], { stdio: "ignore", detached: true }).unref();
}
