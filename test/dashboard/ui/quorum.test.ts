// Tier all: it drives a browser against a real cluster.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { resolve } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { readClusterFile } from "../../../src/cluster/directory/index.ts";
import { dashboardLink } from "../../../src/cluster/processes/index.ts";
import { CLIENT_FAULTS_PATH } from "../../../src/dashboard/server/feed/index.ts";
import { httpsTransport, RestClient, readKubeconfig } from "../../../src/kube/client/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { barriersIn } from "../../kit/accessibility.ts";
import { TestApi } from "../../kit/api.ts";
import { Workshop } from "../../kit/command-line.ts";
import { TestDashboard } from "../../kit/dashboard.ts";
import { registerFakeNode, startFakeNode } from "../../kit/fake-node.ts";
import { IS_LONG_RUN } from "../../kit/long.ts";
import { missingUnless } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { CLAIMS_OF_NOTHING, complaintsOf, hasBrowser, openBrowser } from "../../kit/page.ts";
import { until } from "../../kit/until.ts";

/** TRIMAST_CLI: another build of the same. */
const PROGRAM = process.env["TRIMAST_CLI"] ?? resolve(import.meta.dirname, "../../../dist/trimast.js");

describe.skipIf(lacks(missingUnless(hasBrowser, "chromium")))("the quorum in a browser", () => {
  const workshop = new Workshop();
  let api: TestApi;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];

  beforeAll(async () => {
    browser = await openBrowser();
    api = await TestApi.start(3);
    page = await browser.newPage();
    page.setDefaultTimeout(60_000);
    complaints = complaintsOf(page);
    await page.goto(dashboardLink(api.directory) as string);
    await page.getByText("3 of 3 masters, can lose 1").waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await api?.stop();
    await workshop.close();
  });

  const leader = async (): Promise<string> => {
    const label = await page.getByRole("button", { name: / leader$/ }).getAttribute("aria-label");
    return label?.split(" ")[0] as string;
  };

  test("the link's token is neither in the address nor in the history", () => {
    expect(new URL(page.url()).hash).toMatch(/^#\/?$/);
  });

  test("it kills the leader that serves it or not, sees the next one, and starts the old one again", async () => {
    const first = await leader();
    await page.getByRole("button", { name: "Kill" }).press("Enter");
    await page.getByText("2 of 3 masters, the next failure stops writes").waitFor();
    await expect.poll(() => page.evaluate("document.activeElement.ariaLabel")).toBe(`What can be done to ${first}`);
    await page.getByRole("region", { name: "What happened" }).getByText(`${first} is down`).waitFor();
    await page.getByRole("button", { name: / leader$/ }).waitFor();
    expect(await leader()).not.toBe(first);
    // Connections to the dead one are shown as broken, whichever it was.
    await expect.poll(() => page.locator("svg line.down").count(), { timeout: 60_000 }).toBe(2);
    await page.getByRole("img", { name: new RegExp(`${first} killed.*; ${await leader()} elected`) }).waitFor();
    // The card stays with the master that was killed.
    const card = page.getByRole("region", { name: `What can be done to ${first}` });
    await card.getByRole("button", { name: "Start" }).click();
    await page.getByText("3 of 3 masters, can lose 1").waitFor();
  });

  test("it asks before it stops all writes", async () => {
    // From here on no messages fly between the masters: to draw them takes as long as all else.
    await page.emulateMedia({ reducedMotion: "reduce" });
    const victim = page.getByRole("button", { name: / follower$/ }).first();
    await victim.click();
    await page.getByRole("button", { name: "Pause" }).click();
    await page.getByText("2 of 3 masters, the next failure stops writes").waitFor();
    await page.getByRole("button", { name: / leader$/ }).click();
    const kill = page.getByRole("button", { name: "Kill" });
    const place = await kill.boundingBox();
    await kill.click();
    await page.getByText("The other masters have no quorum, so this stops all writes.").waitFor();
    expect(await kill.boundingBox()).toEqual(place);
    expect(await page.getByText("2 of 3 masters, the next failure stops writes").isVisible()).toBe(true);
    await page.getByRole("button", { name: / paused$/ }).click();
    await page.getByRole("button", { name: "Resume", exact: true }).click();
    await page.getByText("3 of 3 masters, can lose 1").waitFor();
  });

  const acts = () => page.getByRole("region", { name: /^What can be done to/ });
  const states = async () => JSON.parse(await api.trimast("status", "-o", "json")).members.map(({ state }: { state: string }) => state);

  test("a cut-off follower is no outage, its death needs no warning, and a restart without it does", async () => {
    const follower = page.getByRole("button", { name: / follower$/ }).first();
    const name = (await follower.getAttribute("aria-label"))?.split(" ")[0] as string;
    await follower.click();
    await acts().getByRole("button", { name: "Cut off" }).click();
    await page.getByRole("button", { name: `${name} sick` }).waitFor();
    // The master that is cut off reports the cluster's writes too.
    const { masters } = readClusterFile(api.directory)?.spec ?? {};
    const server = masters?.find((master) => master.name === name)?.apiUrl as string;
    expect(JSON.parse(await api.kubectl("--server", server, "create", "--raw", "/trimast/pulse", "-f", "/dev/null"))).toHaveProperty(
      "term",
    );
    await page.reload();
    for (let i = 0; i < 5; i++) await api.trimast("kv", "put", "during-the-cut", String(i));
    await page.getByText(/^median/).waitFor();
    expect(await page.locator("path.outage").count()).toBe(0);

    await page.getByRole("button", { name: `${name} sick` }).click();
    await acts().getByRole("button", { name: "Kill" }).click();
    await page.getByRole("button", { name: `${name} down` }).waitFor();
    await page.getByRole("button", { name: / leader$/ }).click();
    await acts().getByRole("button", { name: "Restart" }).click();
    await acts().getByText("this stops all writes until it is back").waitFor();
    await api.trimast("heal");
    await api.trimast("start", name);
    await page.getByText("3 of 3 masters, can lose 1").waitFor();
  });

  test("writes that take more than a second are slow, and no outage", async () => {
    // A single master needs no election. Three could not elect a leader on such disks, if they lost theirs.
    const single = await TestApi.start(1);
    onTestFinished(() => single.stop());
    const slowPage = await browser.newPage();
    onTestFinished(() => slowPage.close());
    await single.trimast("disk", "m1", "--slow", "1100ms");
    await slowPage.goto(dashboardLink(single.directory) as string);
    await slowPage.getByText(/^median \d,\d{3} ms/).waitFor({ timeout: 60_000 });
    await single.trimast("kv", "put", "on-a-slow-disk", "stored");
    expect(await slowPage.getByText(/^No write was acknowledged/).count()).toBe(0);
    await single.trimast("heal");
  });

  test("Heal all resumes a paused master, as the command does", async () => {
    await api.trimast("clock", "m1", "+1s");
    await api.trimast("pause", "m2");
    await page.getByText("Further faults of m2 are unknown").waitFor();
    await page.getByRole("button", { name: "Heal all" }).click();
    await page.getByRole("region", { name: "What is broken now" }).waitFor({ state: "detached" });
    expect(await states()).toEqual(["running", "running", "running"]);
  });

  test("a client's fault says which master lacks it", async () => {
    await api.trimast("kill", "m2");
    await api.trimast("fault", "--user", "app", "write-error", "--for", "10m");
    await api.trimast("start", "m2");
    await page.getByText(/fault for app.*not set on m2/).waitFor();
    await api.trimast("heal");
    await page.getByText("3 of 3 masters, can lose 1").waitFor();
  });

  test("a client's fault that is healed while a master is paused stays healed, and kill-leader asks before it stops writes", async () => {
    await api.trimast("fault", "--user", "app", "write-error", "--for", "10m");
    await api.trimast("pause", "m3");
    await page.getByText("2 of 3 masters, the next failure stops writes").waitFor();
    await page.evaluate('location.hash = "#/clients?user=app"');
    await page.getByRole("button", { name: /^kill-leader/ }).click();
    await page.getByText("so this stops all writes.").waitFor();
    const healed = page.waitForResponse(/client-faults/);
    await page.getByRole("button", { name: /^Heal write-error/ }).click();
    await healed;
    await api.trimast("resume", "m3");
    await page.getByText("3 of 3 masters, can lose 1").waitFor();
    expect(await api.trimast("status")).not.toContain("fault for app");
  });

  test("an election that happened while the view was closed is listed", async () => {
    const { leader: former } = JSON.parse(await api.kubectl("get", "--raw", "/trimast/quorum"));
    await api.trimast("restart", former);
    await page.getByText("3 of 3 masters, can lose 1").waitFor();
    const { leader: next, term } = JSON.parse(await api.kubectl("get", "--raw", "/trimast/quorum"));
    await page.getByRole("link", { name: "Quorum", exact: true }).click();
    await page.getByRole("region", { name: "What happened" }).getByText(`${next} won term ${term} with`).waitFor();
  });

  test("both links of a slow master are amber", async () => {
    await api.trimast("slow", "m1", "20ms");
    await expect.poll(() => page.locator("svg line.slow").count(), { timeout: 60_000 }).toBe(2);
    await api.trimast("heal");
  });

  test("Requests lists the refusals of all masters", async () => {
    for (const { apiUrl } of readClusterFile(api.directory)?.spec.masters ?? [])
      await expect(api.kubectl("--server", apiUrl as string, "--as", "mallory", "get", "--raw", "/api/v1/secrets")).rejects.toThrow(
        "Forbidden",
      );
    await page.getByRole("link", { name: "Requests" }).click();
    const refused = page.getByRole("region", { name: "Refused" }).getByRole("listitem").filter({ hasText: "mallory" });
    await expect.poll(() => refused.count(), { timeout: 60_000 }).toBe(3);
    await page.getByRole("link", { name: "Quorum", exact: true }).click();
  });

  test("Why claims nothing about pods while it loads them", async () => {
    const why = await browser.newPage();
    await why.route(/status\.phase=Pending/, () => {});
    await why.goto(dashboardLink(api.directory) as string);
    await why.getByRole("link", { name: "Why", exact: true }).click();
    expect(await why.getByRole("region", { name: "Where a pod may run" }).textContent()).toContain("Loading");
    await why.close();
  });

  test.each([
    { button: "Cut ↔", broken: /^m\d and m\d are cut off from each other/, cuts: 1 },
    { button: "Cut →", broken: /^what m\d sends to m\d is lost/, cuts: 1 },
    { button: "Slow disk", broken: /^the disk of m\d is slowed by 200 ms/, cuts: 0 },
    { button: "Hang disk", broken: /^the disk of m\d hangs/, cuts: 0, isSick: true },
    { button: "Clock +5 min", broken: /^the clock of m\d is 300 s ahead/, cuts: 0 },
  ])("$button on a follower is shown until it is healed", async ({ button, broken, cuts, isSick }) => {
    const faults = page.getByRole("region", { name: "What is broken now" });
    await page
      .getByRole("button", { name: / follower$/ })
      .first()
      .click();
    await page.getByRole("button", { name: button }).first().click();
    await faults.getByText(broken).waitFor();
    expect(await page.locator("svg line.cut").count()).toBe(cuts);
    if (isSick) {
      await page.getByRole("button", { name: / sick$/ }).waitFor();
      // A dashed ring means that the process does not run.
      expect(await page.evaluate('getComputedStyle(document.querySelector(".ring .sick circle")).strokeDasharray')).toBe("none");
    }
    await page.getByRole("button", { name: "Heal" }).click();
    await faults.waitFor({ state: "detached" });
    await page.getByText("3 of 3 masters, can lose 1").waitFor();
  });

  if (IS_LONG_RUN)
    test("whichever master is paused, the page can end that", async () => {
      for (const name of ["m1", "m2", "m3"]) {
        await page.getByRole("button", { name: new RegExp(`^${name} `) }).click();
        await page.getByRole("button", { name: "Pause" }).click();
        await page.getByText("2 of 3 masters, the next failure stops writes").waitFor();
        await page.getByRole("button", { name: "Resume", exact: true }).click();
        await page.getByText("3 of 3 masters, can lose 1").waitFor();
      }
    });

  if (IS_LONG_RUN)
    test("whichever master dies, lists and logs go on, and no line comes twice", async () => {
      const transport = httpsTransport(readKubeconfig(api.kubeconfig));
      const client = new RestClient({ transport, clock: createNodeClock(), userAgent: "test" });
      const node = await startFakeNode(api.access.ca.toString("utf8"));
      const objects = await browser.newPage();
      try {
        await registerFakeNode(client, node);
        objects.setDefaultTimeout(60_000);
        const itsComplaints = complaintsOf(objects);
        await objects.goto(dashboardLink(api.directory) as string);
        await objects.getByRole("link", { name: "Objects", exact: true }).click();
        await objects.evaluate('location.hash = "#/objects/pods/default/web/logs"');
        const lines = objects.getByRole("log", { name: "Lines" });
        await lines.getByText("three").first().waitFor();
        for (const [i, master] of ["m1", "m2", "m3"].entries()) {
          await api.trimast("kill", master);
          const name = `without-${master}`;
          const body = { metadata: { name }, spec: { containers: [{ name: "main", image: "script" }] } };
          await until("the others write", () => client.json({ method: "POST", path: "/api/v1/namespaces/default/pods", body }));
          await objects.getByRole("table", { name: "Pods", exact: true }).getByRole("link", { name, exact: true }).waitFor();
          node.say(`2026-01-01T00:00:0${i}.000000000Z without ${master}`);
          await lines.getByText(`without ${master}`).waitFor();
          await api.trimast("start", master);
          await objects.getByText("3 of 3 masters, can lose 1").waitFor();
        }
        const said = (await lines.textContent())?.match(/without m\d/g);
        expect(said).toEqual(["without m1", "without m2", "without m3"]);
        expect(itsComplaints).toEqual([]);
      } finally {
        await objects.close();
        transport.close();
        await node.stop();
      }
    });

  test.each(["light", "dark"] as const)("nobody is kept out by its %s colours or its markup", async (colorScheme) => {
    await page.emulateMedia({ colorScheme });
    expect(await barriersIn(page)).toEqual([]);
  });

  test("a phone shows all of it without scrolling sideways", async () => {
    await page.setViewportSize({ width: 360, height: 740 });
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(360);
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  test("the page had nothing to complain of", () => expect(complaints).toEqual([]));

  /** Of a leader's end, until the next one leads. */
  async function record(file: string): Promise<void> {
    const recorder = spawn(process.execPath, [PROGRAM, "record", file, "--data-dir", api.directory], { stdio: "ignore" });
    const grown = (former: number): Promise<number> =>
      until("more is recorded", () => {
        const { size } = statSync(file);
        return size > former && size;
      });
    await grown(0);
    await api.killLeader();
    await api.trimast("wait", "--for=leader", "--timeout", "60s");
    // The masters are looked at once for each piece: what the second one holds was seen after now.
    await grown(await grown(statSync(file).size));
    recorder.kill("SIGINT");
    expect(await once(recorder, "exit")).toEqual([0, null]);
  }
  test("masters that were recorded are shown second by second, with what happened to them", async () => {
    await page.close();
    const file = workshop.path("a.recording.gz");
    await record(file);
    const replay = workshop.path("replay");
    await workshop.done("replay", file, "--data-dir", replay, "--detach");
    const recorded = await browser.newPage();
    recorded.setDefaultTimeout(60_000);
    const itsComplaints = complaintsOf(recorded);
    await recorded.goto(dashboardLink(replay) as string);
    await recorded.getByRole("heading", { name: "Quorum, recorded" }).waitFor();
    const slider = recorded.getByRole("slider", { name: "Moment" });
    await slider.fill((await slider.getAttribute("max")) as string);
    await recorded.getByRole("button", { name: /^m\d down$/ }).waitFor();
    await recorded.getByText(/2 of 3 masters, m\d leads/).waitFor();
    expect(await barriersIn(recorded)).toEqual([]);
    await recorded.evaluate('location.hash = "#/clients?user=app"');
    await recorded.getByText("Faults cannot be injected during a replay.").waitFor();
    const dashboard = new TestDashboard(replay);
    const headers = await dashboard.signIn({ link: (dashboardLink(replay) as string).split("#")[1] as string });
    const body = JSON.stringify({ act: "set", fault: { kind: "write-error", side: "api", user: "app" } });
    const { code, json } = await dashboard.ask(CLIENT_FAULTS_PATH, { method: "POST", headers, body });
    expect([code, json["message"]]).toEqual([409, "this cluster replays a recording, and does not support faults"]);
    expect(itsComplaints).toEqual([]);
  });

  test("without a quorum no view says that there is nothing, and without any master the page says how to get back", async () => {
    await api.trimast("start", "--all");
    await api.trimast("wait", "--for=leader", "--timeout", "60s");
    const other = await browser.newPage();
    other.setDefaultTimeout(60_000);
    await other.goto(dashboardLink(api.directory) as string);
    await other.getByText("3 of 3 masters, can lose 1").waitFor();
    await api.trimast("kill", "m1", "m2");
    await other.getByText(/No write was acknowledged/).waitFor();
    const views = { why: "why", "objects/configmaps": "explorer", time: "time", store: "store", clients: "clients", requests: "requests" };
    for (const [view, css] of Object.entries(views)) {
      await other.evaluate(`location.hash = "#/${view}"`);
      await other.locator(`main > .${css} .notice.warn`).first().waitFor();
      expect(await other.locator("main").innerText(), view).not.toMatch(CLAIMS_OF_NOTHING);
    }

    await other.evaluate('location.hash = "#/quorum"');
    await other.getByRole("button", { name: /^m3 / }).click();
    await other.getByRole("button", { name: "Kill" }).click();
    await other.getByText(`so it ends too. To get back, run: trimast start --data-dir ${api.directory} m3`).waitFor();
    await other.getByRole("button", { name: "Kill" }).click();
    await other.getByText(`trimast status --data-dir ${api.directory}`).waitFor();
    await other.getByText("This is the last known state").waitFor();
    expect(await other.evaluate('getComputedStyle(document.querySelector(".quorum > .stack")).filter')).toBe("grayscale(1)");
    expect(await other.getByText("Kill a master and see").count()).toBe(0);

    await other.getByRole("link", { name: "Doctor" }).click();
    await other.getByText("This part of the page could not be loaded").waitFor();
    await api.trimast("start", "--all");
    await other.getByRole("button", { name: "Save the report" }).waitFor();
  });
});
