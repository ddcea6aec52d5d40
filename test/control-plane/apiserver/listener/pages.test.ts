import { request } from "node:https";
import { afterAll, beforeAll, expect, test } from "vitest";
import { textResponse } from "../../../../src/control-plane/apiserver/chain/index.ts";
import { listen } from "../../../../src/control-plane/apiserver/listener/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import type { Listener } from "../../../../src/lib/http/index.ts";
import { TestCa } from "../../../kit/certificates.ts";

const ca = new TestCa();
let listeners: readonly Listener[];
beforeAll(async () => {
  const { keyPem: key, certPem: cert } = ca.issue("server");
  const options = { tls: { key, cert, ca: ca.ca.certPem }, clock: createNodeClock(), handle: async () => textResponse(200, "here") };
  listeners = await listen(options, [{ host: "127.0.0.1", port: 0 }]);
});
afterAll(async () => {
  await Promise.all(listeners.map((listener) => listener.close()));
  ca.remove();
});

const ask = (headers: Readonly<Record<string, string>>, method = "GET"): Promise<number> =>
  new Promise((resolve, reject) => {
    const asked = request(
      { host: "127.0.0.1", port: listeners[0]?.port, ca: ca.ca.certPem, servername: "", path: "/echo", method, headers, agent: false },
      (answer) => {
        answer.resume();
        answer.once("end", () => resolve(answer.statusCode ?? 0));
      },
    );
    asked.once("error", reject);
    asked.end();
  });

test.each([
  { name: "a client without a browser", headers: {}, status: 200 },
  {
    name: "a foreign page, with the certificate that a browser shows by itself",
    headers: { origin: "https://pages.example" },
    status: 403,
  },
  { name: "a foreign name", headers: { host: "rebound.example" }, status: 421 },
  { name: "a page behind kubectl proxy", headers: { origin: "http://127.0.0.1:8001" }, status: 200 },
  {
    name: "a dashboard that passes its page's origin on, with a token of its own",
    headers: { origin: "https://ui.example.com", authorization: "Bearer x" },
    status: 200,
  },
])("$name: $status", async ({ headers, status }) => {
  expect(await ask(headers)).toBe(status);
});

test("the question that a browser asks before it sends a token is refused", async () => {
  const headers = {
    origin: "https://pages.example",
    "access-control-request-method": "POST",
    "access-control-request-headers": "authorization",
  };
  expect(await ask(headers, "OPTIONS")).toBe(403);
});
