// Writes to the first master over one TLS connection. Before that, it records how this run's own cluster treats clients without a certificate.
import { readFileSync, writeFileSync } from "node:fs";
import { Agent, request } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const { ETCD_ENDPOINTS, ETCD_CACERT, ETCD_CERT, ETCD_KEY, STATE } = process.env;
const endpoint = new URL(ETCD_ENDPOINTS.split(",")[0]);
const [ca, cert, key] = [ETCD_CACERT, ETCD_CERT, ETCD_KEY].map((file) => readFileSync(file));
const agent = new Agent({ ca, cert, key, keepAlive: true });

const put = (through) =>
  new Promise((resolve) => {
    request(new URL("/v3/kv/put", endpoint), { method: "POST", agent: through }, (response) =>
      response.resume().on("end", () => resolve("served")),
    )
      .on("error", () => resolve("refused"))
      .end(JSON.stringify({ key: btoa("jobs/1") }));
  });

const askInPlainText = (port) =>
  new Promise((resolve) => {
    let text = "";
    connect(port, endpoint.hostname)
      .on("data", (bytes) => (text += bytes))
      .on("error", () => {})
      .on("close", () => resolve(text.includes("HTTP/1.1 200") ? "served" : "refused"))
      .write("GET /version HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n");
  });

const attempts = {
  withCertificate: await put(agent),
  withoutCertificate: await put(new Agent({ ca })),
  inPlainText: await askInPlainText(endpoint.port),
};
writeFileSync(join(STATE, "attempts"), JSON.stringify(attempts));
for (; ; await sleep(100)) await put(agent);
