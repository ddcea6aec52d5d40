import { readFileSync } from "node:fs";
import { request } from "node:https";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

export { sleep };
export const isFixed = process.argv.includes("--fixed");
export const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
export const SECRETS = "/api/v1/namespaces/default/secrets";
const RETRY_MS = 100;
const SILENCE_MS_MAX = 30_000;

/** Ends a request whose connection may be dead, and all other connections with it. */
export const limitSilence = (sent) => sent.setTimeout(SILENCE_MS_MAX, () => sent.agent.destroy());

const config = readFileSync(process.env.KUBECONFIG, "utf8");
const field = (name) => config.split(`${name}: `)[1].split("\n")[0];
const [ca, cert, key] = ["certificate-authority", "client-certificate", "client-key"].map((name) =>
  Buffer.from(field(`${name}-data`), "base64"),
);

const send = (method, path, body) =>
  new Promise((resolve, reject) => {
    const headers = { "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" };
    limitSilence(request(`${field("server")}${path}`, { method, ca, cert, key, headers }, resolve))
      .on("error", reject)
      .end(body && JSON.stringify(body));
  });

/** Undefined for 404. Other failures throw an error with their `code`. */
export async function call(method, path, body) {
  const response = await send(method, path, body);
  const answer = JSON.parse(Buffer.concat(await response.toArray()).toString());
  if (response.statusCode === 404) return undefined;
  if (response.statusCode >= 400) throw Object.assign(new Error(answer.message), { code: response.statusCode });
  return answer;
}

export async function untilDone(work) {
  for (; ; await sleep(RETRY_MS)) {
    try {
      return await work();
    } catch (error) {
      console.error(error.message);
    }
  }
}

/**
 * Lists and watches for ever, one handler at a time. `listed` gets all objects at the start and after a 410.
 * The other options are for planting.
 */
export async function follow(
  path,
  selector,
  { listed, changed, listQuery = "", forgetsVersion = false, relists = true, retry = untilDone },
) {
  for (;;) {
    const list = await untilDone(() => call("GET", `${path}?labelSelector=${selector}${listQuery}`));
    await listed(list.items);
    let version = list.metadata.resourceVersion;
    const watch = async () => {
      const response = await send("GET", `${path}?labelSelector=${selector}&watch=true&resourceVersion=${version}`);
      if (response.statusCode === 410) return response.resume() && "expired";
      if (response.statusCode !== 200) throw new Error(`the watch got ${response.resume().statusCode}`);
      const lines = createInterface({ input: response });
      response.on("close", () => lines.close()).on("error", () => {});
      for await (const line of lines) {
        const { type, object } = JSON.parse(line);
        if (type === "ERROR") return "expired";
        if (!forgetsVersion) version = object.metadata.resourceVersion;
        await changed(type, object);
      }
    };
    while ((await retry(watch)) !== "expired" || !relists) await sleep(RETRY_MS);
  }
}

/** Calls `reconcile` for each ConfigMap with the label `app` that is there or changes, until it succeeds. */
export const reconcileEach = (reconcile, options = {}) =>
  follow(CONFIG_MAPS, "app", {
    listed: async (items) => {
      for (const item of items) await untilDone(() => reconcile(item));
    },
    changed: (type, item) => type === "DELETED" || untilDone(() => reconcile(item)),
    ...options,
  });

/** A Secret with this text, owned by nothing. */
export async function putSecret(name, text, beforeWrite = () => {}) {
  const stringData = { text };
  await beforeWrite();
  if (await call("PATCH", `${SECRETS}/${name}`, { stringData })) return;
  await beforeWrite();
  await call("POST", SECRETS, { metadata: { name, labels: { copy: "yes" } }, stringData });
}
export const textOf = (secret) => secret && Buffer.from(secret.data.text, "base64").toString();
