// Gives a server and its client one password, and serves its own validating webhook. Bug: each attempt draws a new password.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { json } from "node:stream/consumers";
import { call, isFixed, SECRETS, textOf, untilDone } from "./kit.mjs";
import { getOrCreate, operate, secretOf } from "./kit-operator.mjs";

const WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
const [cert, key] = ["tls.crt", "tls.key"].map((file) => readFileSync(file));

const review = ({ apiVersion, kind, request: { uid, object } }) => ({
  apiVersion,
  kind,
  response: { uid, allowed: Number(object.spec.size) > 0 },
});
const server = createServer({ cert, key }, (request, response) =>
  json(request).then(
    (body) => response.setHeader("content-type", "application/json").end(JSON.stringify(review(body))),
    () => response.destroy(),
  ),
);

// The first start takes a free port, so that runs can go side by side. A restart keeps the address, as a Service would.
const registered = await untilDone(() => call("GET", `${WEBHOOKS}/pairer`));
const port = registered === undefined ? 0 : Number(new URL(registered.webhooks[0].clientConfig.url).port);
await untilDone(() => once(server.listen(port, "127.0.0.1"), "listening"));
const webhook = {
  name: "size.example.com",
  admissionReviewVersions: ["v1"],
  sideEffects: "None",
  rules: [{ apiGroups: ["example.com"], apiVersions: ["v1"], resources: ["databases"], operations: ["CREATE"] }],
  clientConfig: { url: `https://127.0.0.1:${server.address().port}/`, caBundle: cert.toString("base64") },
};
await untilDone(() => getOrCreate(WEBHOOKS, { metadata: { name: "pairer" }, webhooks: [webhook] }));

await operate(async (database) => {
  const password = randomBytes(12).toString("hex");
  const stored = await getOrCreate(SECRETS, secretOf(database, "-server", password));
  await getOrCreate(SECRETS, secretOf(database, "-client", isFixed ? textOf(stored) : password));
});
