import type { RestClient } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { serveWebhook } from "../../kit/webhook.ts";
import { playHistories, type Recording } from "./play.ts";
import { allowSlowly } from "./webhook.ts";

/** Real controllers on a busy machine can be this far behind, including the webhook's delays. */
const LAG_MS = 30_000;
/** Histories mostly wait, so two cores carry this many. */
const TOGETHER_MAX = 40;

/** Plays histories on real processes, with the webhook on loopback. */
export async function playOnProcesses(client: RestClient, seeds: readonly number[]): Promise<Recording> {
  const random = seededRandom(seeds[0] ?? 0).fork("webhook");
  const { url, caBundle, stop } = await serveWebhook(({ body }) => allowSlowly(body, client.clock, random));
  try {
    return await playHistories({ client, webhook: { url, caBundle }, seeds, together: TOGETHER_MAX, lagMs: LAG_MS });
  } finally {
    await stop();
  }
}
