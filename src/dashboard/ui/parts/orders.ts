import { type Act, CLIENT_FAULTS_PATH, type FaultOrder } from "../../server/feed/index.js";
import { ask, askJson } from "../api.js";

const RESUME_MS = 2_000;
const RESUMES_MAX = 5;

/** Replaces the browser's "Failed to fetch", which explains neither that no response arrived nor that the outcome is unknown. */
function explain(error: Error): never {
  throw error instanceof TypeError ? new Error("The master that was asked did not answer. The order may have been carried out.") : error;
}

/** The browser may have opened a connection to the very master that is paused, which does not answer on it: to resume is asked again on another one. */
export async function order(path: `${"masters" | "nodes"}/${string}`, act: Act, peer?: string): Promise<void> {
  const asked = { method: "POST", body: JSON.stringify({ act, peer }) } as const;
  for (let left = RESUMES_MAX; ; left--) {
    try {
      return void (await ask(`/trimast/${path}`, act === "resume" ? { ...asked, signal: AbortSignal.timeout(RESUME_MS) } : asked));
    } catch (error) {
      if ((error as Error).name !== "TimeoutError" || left === 0) explain(error as Error);
    }
  }
}

export const orderFault = (what: FaultOrder): Promise<{ readonly hits?: number }> =>
  askJson<{ readonly hits?: number }>(CLIENT_FAULTS_PATH, { method: "POST", body: JSON.stringify(what) }).catch(explain);
