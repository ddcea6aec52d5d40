import { signal } from "@preact/signals";
import { encodeJson } from "../../lib/base/json/index.ts";
import { discardDrafts } from "./parts/drafts.ts";
import { showNotice } from "./parts/notices.tsx";

/** The half of the session that only this page knows; the browser sends the other one, a cookie, by itself. */
const KEPT = "trimast-page";
const LINK = /^#[\w-]{38}$/;
const SESSION_REQUEST_MS_MAX = 10_000;

export type Session = { readonly kind: "open" } | { readonly kind: "closed"; readonly why: string } | { readonly kind: "opening" };
export const session = signal<Session>({ kind: "opening" });

export const secret = (): string => localStorage.getItem(KEPT) ?? "";
export const headers = (more: Readonly<Record<string, string>> = {}): Record<string, string> => ({ "x-trimast-page": secret(), ...more });

const send = (method: string, body?: string): Promise<Response> =>
  fetch("/session", { method, headers: headers(), signal: AbortSignal.timeout(SESSION_REQUEST_MS_MAX), ...(body && { body }) });

/** Signs in with the link in the address, or continues the session of this browser. All tabs follow the same session. */
export function startSession(): void {
  addEventListener("hashchange", () => LINK.test(location.hash) && void enter());
  addEventListener("storage", ({ key }) => key === KEPT && (secret() === "" ? close("You are signed out.") : open()));
  void enter();
}

async function enter(): Promise<void> {
  if (LINK.test(location.hash)) {
    const link = location.hash.slice(1);
    // It works once: it must neither stay in the address nor in the history.
    location.replace("#/");
    return signIn({ link });
  }
  if (secret() === "") return close("Open the link that trimast up or trimast dashboard prints, or sign in with a token.");
  if (await checkSession()) open();
}

/** Ends the session only if a master says that it is over, and returns whether it continues. */
export async function checkSession(): Promise<boolean> {
  const checked = secret();
  const why = await send("GET")
    .then(async (response) => (response.status === 401 ? ((await response.json()) as { readonly message: string }).message : undefined))
    .catch(() => undefined);
  // Another tab may have signed in or out meanwhile.
  if (why !== undefined && secret() === checked && checked !== "") forget(`This session is over: ${why}`);
  return secret() !== "";
}

export async function signIn(credential: { readonly link: string } | { readonly token: string }): Promise<void> {
  const { page, message = "The dashboard did not accept it." } = await send("POST", encodeJson(credential))
    .then((response) => response.json() as Promise<{ readonly page?: string; readonly message?: string }>)
    .catch(() => ({ page: undefined, message: "No master answers. On the command line: trimast status" }));
  if (page !== undefined) {
    localStorage.setItem(KEPT, page);
    return open();
  }
  if (secret() === "" || !(await checkSession())) return close(message);
  if (session.value.kind !== "open") open();
  showNotice(`You are still signed in, but ${message}`, "");
}

export async function signOut(): Promise<void> {
  if (!discardDrafts()) return;
  const isEnded = await send("DELETE").then(
    ({ ok }) => ok,
    () => false,
  );
  forget(isEnded ? "You are signed out." : "This browser has forgotten the session, but the masters did not confirm its end.");
}

let hasShownData = false;

function open(): void {
  session.value = { kind: "open" };
  // What the page has read belongs to the former user.
  if (hasShownData) location.reload();
  hasShownData = true;
}
function close(why: string): void {
  session.value = { kind: "closed", why };
}
function forget(why: string): void {
  localStorage.removeItem(KEPT);
  close(why);
}
