import { signal } from "@preact/signals";
import { encodeJson } from "../../lib/base/json/index.js";

/** The half of the session that only this page knows; the browser sends the other one, a cookie, by itself. */
const KEPT = "trimast-page";

export type Session = { readonly kind: "open" } | { readonly kind: "closed"; readonly why: string } | { readonly kind: "opening" };
export const session = signal<Session>({ kind: "opening" });

export const secret = (): string => localStorage.getItem(KEPT) ?? "";

/** With the link that was printed, or with what this browser has from an earlier one. */
export async function enter(): Promise<void> {
  const link = location.hash.slice(1);
  if (/^[\w-]{38}$/.test(link)) {
    // It works once: it must neither stay in the address nor in the history.
    history.replaceState(null, "", "#/");
    return signIn({ link });
  }
  if (secret() === "") return leave("Open the link that trimast up or trimast dashboard prints, or sign in with a token.");
  const { status } = await fetch("/trimast/quorum", { headers: headers() }).catch(() => ({ status: 0 }));
  if (status === 401) leave("This browser's session is over. A new link: trimast dashboard");
  else session.value = { kind: "open" };
}

export async function signIn(credential: { readonly link: string } | { readonly token: string }): Promise<void> {
  try {
    const response = await fetch("/session", { method: "POST", body: encodeJson(credential) });
    const { page, message } = (await response.json()) as { readonly page?: string; readonly message?: string };
    if (page === undefined) return leave(message ?? "The dashboard did not accept it.");
    localStorage.setItem(KEPT, page);
    session.value = { kind: "open" };
  } catch {
    leave("No master answers. On the command line: trimast status");
  }
}

export async function signOut(): Promise<void> {
  await fetch("/session", { method: "DELETE" }).catch(() => undefined);
  leave("You are signed out.");
}
export function leave(why: string): void {
  localStorage.removeItem(KEPT);
  session.value = { kind: "closed", why };
}

export const headers = (more: Readonly<Record<string, string>> = {}): Record<string, string> => ({ "x-trimast-page": secret(), ...more });
