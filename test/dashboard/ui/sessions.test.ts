// Tier all: it drives a browser against a real cluster.
import { readFileSync } from "node:fs";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { dashboardLink } from "../../../src/cluster/processes/index.ts";
import { TestApi } from "../../kit/api.ts";
import { missingUnless } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { CLAIMS_OF_NOTHING, hasBrowser, openBrowser } from "../../kit/page.ts";

describe.skipIf(lacks(missingUnless(hasBrowser, "chromium")))("sessions of the dashboard", () => {
  let api: TestApi;
  let browser: Browser;
  let context: BrowserContext;

  beforeAll(async () => {
    browser = await openBrowser();
    api = await TestApi.start(1, { loops: true });
    await api.request("POST", "/api/v1/namespaces/default/secrets", { metadata: { name: "held", finalizers: ["example.com/hold"] } });
    await api.request("DELETE", "/api/v1/namespaces/default/secrets/held");
  });
  beforeEach(async () => {
    context = await browser.newContext();
    context.setDefaultTimeout(60_000);
  });
  afterEach(() => context.close());
  afterAll(async () => {
    await browser?.close();
    await api?.stop();
  });

  const newLink = () => dashboardLink(api.directory) as string;
  const home = () => new URL("/", newLink()).href;
  async function open(url: string): Promise<Page> {
    const page = await context.newPage();
    await page.goto(url);
    return page;
  }
  const isSignedIn = (page: Page) => page.getByText("1 of 1 masters").waitFor();

  async function signInAs(name: string, ...roles: string[]): Promise<Page> {
    await api.kubectl("create", "serviceaccount", name);
    for (const role of roles)
      await api.kubectl("create", "clusterrolebinding", `${name}-${role}`, `--clusterrole=${role}`, `--serviceaccount=default:${name}`);
    const page = await open(home());
    await page.getByLabel(/token/i).fill(`Bearer ${await api.kubectl("create", "token", name)}`.trim());
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("button", { name: "Sign out" }).waitFor();
    return page;
  }
  async function visit(page: Page, view: string, text: string | RegExp): Promise<string> {
    await page.evaluate(`location.hash = "#/${view}"`);
    await page.locator("main").getByText(text).first().waitFor();
    return page.locator("main").innerText();
  }

  test("with the role view, each view says what it may not read", async () => {
    const page = await signInAs("viewer", "view");
    let sockets = 0;
    page.on("websocket", () => sockets++);
    for (const view of ["quorum", "clients", "time", "store", "requests", "doctor", "objects/secrets"]) {
      const path = { time: "/trimast/history", doctor: "/trimast/about", "objects/secrets": "secrets" }[view] ?? `/trimast/${view}`;
      expect(await visit(page, view, new RegExp(`Not permitted:.*"${path}"`)), view).not.toMatch(CLAIMS_OF_NOTHING);
    }
    expect(await visit(page, "why", /You may not list/)).not.toContain("No object is stuck");
    expect(await page.getByText("no master answers").count()).toBe(0);
    expect(sockets).toBeLessThanOrEqual(1);
  });

  test("the role in the manual is enough for the views that it names", async () => {
    const manual = readFileSync(new URL("../../../docs/operations/dashboard.md", import.meta.url), "utf8");
    const { rules } = parse(/```yaml\n([^`]+)```/.exec(manual)?.[1] ?? "");
    await api.request("POST", "/apis/rbac.authorization.k8s.io/v1/clusterroles", { metadata: { name: "dashboard" }, rules });
    const page = await signInAs("operator", "dashboard");
    for (const [view, text] of [
      ["quorum", /^median/],
      ["clients", /Requests counted/],
      ["requests", "By verb and kind"],
    ] as const)
      expect(await visit(page, view, text), view).not.toMatch(/Not permitted|Unknown:|No write was acknowledged/);
  });

  test("an account that may only look at the masters gets no working fault buttons", async () => {
    await api.kubectl("create", "clusterrole", "onlooker", "--verb=get", "--non-resource-url=/trimast/quorum");
    const page = await signInAs("onlooker", "onlooker");
    await page.getByRole("button", { name: "Kill", disabled: true }).waitFor();
  });

  test("a used link leaves a session alone, Sign out ends it in every tab, and a pasted link signs in again", async () => {
    const link = newLink();
    const first = await open(link);
    await isSignedIn(first);
    const second = await open(link);
    await second.getByText("You are still signed in, but this link was used already").waitFor();
    await Promise.all([isSignedIn(first), isSignedIn(second)]);

    const cookie = (await context.cookies()).map(({ name, value }) => `${name}=${value}`).join("; ");
    const headers = { cookie, "x-trimast-page": String(await first.evaluate('localStorage.getItem("trimast-page")')) };
    const readKeys = async () => (await fetch(new URL("/trimast/keys", link), { headers })).status;
    expect(await readKeys()).toBe(200);
    await first.getByRole("button", { name: "Sign out" }).click();
    for (const page of [first, second]) await page.getByText("You are signed out.").waitFor();
    expect(await readKeys()).toBe(401);

    await first.goto(newLink());
    await Promise.all([isSignedIn(first), isSignedIn(second)]);
  });

  test("the skip button keeps the view, and a click outside closes Find", async () => {
    const page = await open(newLink());
    await isSignedIn(page);
    await visit(page, "doctor", "Report a fault");
    await page.getByRole("button", { name: "To the content" }).press("Enter");
    expect([new URL(page.url()).hash, await page.evaluate("document.activeElement.id")]).toEqual(["#/doctor", "content"]);
    await page.keyboard.press("/");
    await page.getByRole("dialog", { name: "Find" }).waitFor();
    await page.mouse.click(5, 700);
    await page.getByRole("dialog", { name: "Find" }).waitFor({ state: "hidden" });
  });

  test("a page whose token expires shows the form, which says why", async () => {
    const page = await signInAs("short-lived", "cluster-admin");
    await isSignedIn(page);
    await api.trimast("clock", "m1", "+2h");
    onTestFinished(() => api.trimast("heal").then(() => {}));
    await page.getByText("the token has expired or was revoked").waitFor();
    await page.reload();
    await page.getByRole("button", { name: "Sign in" }).waitFor();
  });

  test("a link ends after a day, and a session after a week, also while its page is open", async () => {
    const [page, unused] = [await open(newLink()), newLink()];
    await isSignedIn(page);
    await api.trimast("clock", "m1", "+25h");
    const other = await open(unused);
    await other.getByText("this link is over").waitFor();
    await isSignedIn(other);
    await other.close();
    await api.trimast("clock", "m1", "+169h");
    await page.getByText("This session is over").waitFor();
  });
});
