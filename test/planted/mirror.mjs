// Mirrors the keys below in/ to out/, through the store's JSON gateway. Bug: when its watch ends, it watches again from the present.
import { request } from "node:http";
import { createInterface } from "node:readline";
import { isFixed, sleep, untilDone } from "./kit.mjs";

const [encode, decode] = [(text) => Buffer.from(text).toString("base64"), (text = "") => Buffer.from(text, "base64").toString()];
const INPUT = { key: encode("in/"), range_end: encode("in0") };
const post = (path, body) =>
  new Promise((resolve, reject) =>
    request(`${process.env.ETCD_ENDPOINTS}/v3/${path}`, { method: "POST" }, resolve).on("error", reject).end(JSON.stringify(body)),
  );
const call = (path, body) =>
  untilDone(async () => {
    const response = await post(path, body);
    const answer = JSON.parse(Buffer.concat(await response.toArray()).toString());
    if (response.statusCode !== 200) throw new Error(answer.message);
    return answer;
  });
const mirror = ({ key, value }) => call("kv/put", { key: encode(decode(key).replace("in/", "out/")), value });

for (let revision; ; await sleep(100)) {
  if (revision === undefined) {
    const { header, kvs = [] } = await call("kv/range", INPUT);
    for (const kv of kvs) await mirror(kv);
    revision = Number(header.revision);
  }
  await untilDone(async () => {
    const response = await post("watch", { create_request: { ...INPUT, ...(isFixed && { start_revision: revision + 1 }) } });
    const lines = createInterface({ input: response });
    response.on("close", () => lines.close()).on("error", () => {});
    for await (const line of lines) {
      const { canceled, events = [] } = JSON.parse(line).result ?? {};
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
