import { request } from "node:http";
import { createInterface } from "node:readline";
import { limitSilence, sleep, untilDone } from "./kit.mjs";

const [encode, decode] = [(text) => Buffer.from(text).toString("base64"), (text = "") => Buffer.from(text, "base64").toString()];
const INPUT = { key: encode("in/"), range_end: encode("in0") };
const ENDPOINTS = process.env.ETCD_ENDPOINTS.split(",");
let requests = 0;
const post = (path, body) =>
  new Promise((resolve, reject) =>
    limitSilence(request(`${ENDPOINTS[requests++ % ENDPOINTS.length]}/v3/${path}`, { method: "POST" }, resolve))
      .on("error", reject)
      .end(JSON.stringify(body)),
  );
const call = (path, body) =>
  untilDone(async () => {
    const response = await post(path, body);
    const answer = JSON.parse(Buffer.concat(await response.toArray()).toString());
    if (response.statusCode !== 200) throw new Error(answer.message);
    return answer;
  });
const mirror = ({ key, value }) => call("kv/put", { key: encode(decode(key).replace("in/", "out/")), value });

/** Mirrors the keys below in/ to out/ for ever. The options are for planting. */
export async function mirrorKeys({ resumes = true, trustsHeader = false }) {
  for (let revision; ; await sleep(100)) {
    if (revision === undefined) {
      const { header, kvs = [] } = await call("kv/range", INPUT);
      for (const kv of kvs) await mirror(kv);
      revision = Number(header.revision);
    }
    await untilDone(async () => {
      const response = await post("watch", { create_request: { ...INPUT, ...(resumes && { start_revision: revision + 1 }) } });
      const lines = createInterface({ input: response });
      response.on("close", () => lines.close()).on("error", () => {});
      for await (const line of lines) {
        const { created, canceled, header, events = [] } = JSON.parse(line).result ?? {};
        if (created && trustsHeader) revision = Number(header.revision);
        for (const { kv } of events) {
          await mirror(kv);
          revision = Number(kv.mod_revision);
        }
        if (!canceled) continue;
        revision = undefined;
        response.destroy();
      }
    });
  }
}
