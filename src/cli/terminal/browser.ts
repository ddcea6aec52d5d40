import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { startChild } from "../../lib/host/programs/index.ts";

const OPENERS: Readonly<Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>>> = {
  darwin: ["open"],
  win32: ["rundll32", "url.dll,FileProtocolHandler"],
};

const escapeHtml = (text: string): string => text.replace(/[<>&"]/g, (character) => `&#${character.charCodeAt(0)};`);

/**
 * Opens the dashboard in the user's browser, if there is one. The link logs in as the administrator, and every local user can read a
 * process's arguments. The browser therefore gets a page that only its owner can read, and that redirects to the link. The page is in the
 * data directory, because a sandboxed browser has its own /tmp.
 */
export async function openInBrowser(link: string, dataDir: string): Promise<void> {
  // Every command loads this room, and `etcdctl` needs nothing else of a cluster's directory.
  const { ownedPath } = await import("../../cluster/directory/index.ts");
  const page = resolve(ownedPath(dataDir, "run", "dashboard.html"));
  const target = escapeHtml(link);
  mkdirSync(dirname(page), { recursive: true, mode: 0o700 });
  // An existing file would keep its mode.
  rmSync(page, { force: true });
  const html = `<!doctype html><meta charset="utf-8"><meta http-equiv="refresh" content="0;url=${target}"><a href="${target}">Open the dashboard</a>\n`;
  writeFileSync(page, html, { mode: 0o600, flag: "wx" });

  const [program, ...args] = OPENERS[process.platform] ?? ["xdg-open"];
  startChild(program, [...args, page], { stdio: "ignore", detached: true }).unref();
}
