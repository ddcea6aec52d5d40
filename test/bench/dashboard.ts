import { readFileSync } from "node:fs";
import type { Browser, Page } from "playwright-core";
import { readClusterFile } from "../../src/cluster/directory/index.ts";
import { dashboardLink } from "../../src/cluster/processes/index.ts";
import { TestApi } from "../kit/api.ts";
import { hasBrowser, openBrowser } from "../kit/page.ts";
import type { BenchOptions } from "./options.ts";
import type { Row } from "./table.ts";

const CHANGES_A_SECOND = 50;
const TICKS_A_SECOND = 100;
const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** What an open page costs, and how soon it shows something. Both sides are ours: with the page, and without. */
export async function dashboardBench({ pairs, seconds, progress }: BenchOptions): Promise<Row[]> {
  if (!hasBrowser) throw new Error("dashboard needs a browser: install chromium (Debian), or name one in CHROMIUM");
  const browser = await openBrowser();
  const api = await TestApi.start(3);
  let isOver = false;
  const changing = change(api, () => isOver);
  try {
    const paints = await firstPaints(browser, api, pairs);
    const [open, closed]: [number[], number[]] = [[], []];
    for (let i = 0; i < pairs; i++) {
      closed.push(await busiest(api, seconds));
      const page = await openPage(browser, api);
      open.push(await busiest(api, seconds));
      await page.close();
      progress(`the busiest master: ${open.at(-1)?.toFixed(1)} % of a core with a page, ${closed.at(-1)?.toFixed(1)} % without`);
    }
    return [
      { name: "first paint", unit: "ms", better: "lower", ours: paints, peer: [] },
      {
        name: `busiest master at ${CHANGES_A_SECOND} changes a second, with a page and without`,
        unit: "% of a core",
        better: "lower",
        ours: open,
        peer: closed,
      },
    ];
  } finally {
    isOver = true;
    await changing;
    await browser.close();
    await api.stop();
  }
}

async function change(api: TestApi, isOver: () => boolean): Promise<void> {
  const path = "/api/v1/namespaces/default/configmaps";
  await api.request("POST", path, { metadata: { name: "busy" } });
  for (let i = 0; !isOver(); i++) {
    const next = pause(1_000 / CHANGES_A_SECOND);
    await api.request("PATCH", `${path}/busy`, { data: { i: String(i) } }, { "content-type": "application/merge-patch+json" });
    await next;
  }
}

async function openPage(browser: Browser, api: TestApi): Promise<Page> {
  const page = await browser.newPage();
  await page.goto(dashboardLink(api.directory) as string);
  await page.getByText("3 of 3 masters").waitFor();
  return page;
}
async function firstPaints(browser: Browser, api: TestApi, count: number): Promise<readonly number[]> {
  const page = await openPage(browser, api);
  const paints: number[] = [];
  for (let i = 0; i < count; i++) {
    await page.reload();
    await page.getByText("3 of 3 masters").waitFor();
    paints.push(await page.evaluate<number>("performance.getEntriesByName('first-contentful-paint')[0].startTime"));
  }
  await page.close();
  return paints;
}

/** Processor time of each master over some seconds: the greatest share of a core. */
async function busiest(api: TestApi, seconds: number): Promise<number> {
  const pids = (readClusterFile(api.directory)?.masters ?? []).map((m) => m.pid);
  const before = pids.map(ticksOf);
  await pause(seconds * 1_000);
  return Math.max(...pids.map((pid, i) => ((ticksOf(pid) - (before[i] as number)) / TICKS_A_SECOND / seconds) * 100));
}
function ticksOf(pid: number): number {
  const text = readFileSync(`/proc/${pid}/stat`, "latin1");
  // Behind the command in parentheses, which may hold spaces.
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return Number(fields[11]) + Number(fields[12]);
}
