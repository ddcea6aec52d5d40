import { request } from "node:https";
import { pollUntil } from "../../cluster/members/index.ts";
import { readPki } from "../../cluster/pki/index.ts";
import { isOwnAddress } from "../../cluster/processes/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { tlsTrustOptions } from "../../lib/base/index.ts";
import { OperationError } from "../base/index.ts";

/** From masters that serve to an answer at the address that they share. It is a matter of milliseconds. */
const API_TIMEOUT_MS = 30_000;
const API_POLL_MS = 50;

/** Resolves when the API answers at the address that clients use, with the cluster's own certificate; throws with the last reason why it does not. */
export async function reachApi(dataDir: string, { front, masters }: ClusterSpec, isOver: () => boolean): Promise<void> {
  if (front === undefined) return;
  // What leads here from another machine may not be set up yet: then a master's own address has to do.
  const url = (await isOwnAddress(front)) ? front : (masters[0]?.apiUrl ?? front);
  const { ca } = readPki(dataDir);
  let reason = "";
  const reached = await pollUntil(
    API_TIMEOUT_MS,
    async () => {
      if (isOver()) return true;
      reason = (await ask(url, ca)) ?? "";
      return reason === "" ? true : undefined;
    },
    API_POLL_MS,
  );
  if (!reached) throw new OperationError("apiUnreachable", `the API does not answer at ${url}: ${reason}`);
}

/** Returns the error, or undefined after any response: the certificate already proves that the server is ours. */
function ask(url: string, ca: string): Promise<string | undefined> {
  return new Promise((done) => {
    // The name in the address may be one that only clients elsewhere know.
    const options = { ...tlsTrustOptions(ca), agent: false, timeout: API_TIMEOUT_MS, checkServerIdentity: () => undefined };
    const asking = request(`${url}/livez`, options, (answer) => {
      answer.resume();
      done(undefined);
    });
    asking.on("timeout", () => asking.destroy(new Error("no answer")));
    asking.on("error", (error) => done(error.message));
    asking.end();
  });
}
