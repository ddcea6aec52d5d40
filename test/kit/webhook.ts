import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { Json, JsonObject } from "../../src/kube/meta/index.ts";
import { selfSigned } from "../../src/lib/pki/index.ts";

/** One question that a webhook got. */
export interface Asked {
  readonly path: string;
  readonly headers: IncomingMessage["headers"];
  readonly body: JsonObject;
  /** The body as it was sent. */
  readonly text: string;
}
/** JSON is answered with 200; a function may also write the answer itself. */
type Answer = (asked: Asked, response: ServerResponse) => Json | undefined | Promise<Json | undefined>;

/** A webhook on loopback: it speaks TLS and answers what the test says. */
export interface TestWebhook {
  readonly port: number;
  readonly url: string;
  /** Its certificate, as configurations have it. */
  readonly caBundle: string;
  readonly asked: Asked[];
  answer: Answer;
  stop(): Promise<void>;
}

export async function serveWebhook(answer: Answer, names: readonly string[] = ["localhost"]): Promise<TestWebhook> {
  const [commonName = "localhost"] = names;
  const { certPem, keyPem } = selfSigned({ commonName, dnsNames: names, ips: ["127.0.0.1"], usages: ["server"] });
  const server = createServer({ key: keyPem, cert: certPem }, async (request, response) => {
    const pieces: Buffer[] = [];
    for await (const piece of request) pieces.push(piece as Buffer);
    const text = Buffer.concat(pieces).toString();
    const body = JSON.parse(text || "{}") as JsonObject;
    const asked = { path: request.url ?? "", headers: request.headers, body, text };
    webhook.asked.push(asked);
    const said = await webhook.answer(asked, response);
    if (said === undefined) return;
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify(said));
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  const { port } = server.address() as AddressInfo;
  const webhook: TestWebhook = {
    port,
    url: `https://127.0.0.1:${port}`,
    caBundle: Buffer.from(certPem).toString("base64"),
    asked: [],
    answer,
    stop: () =>
      new Promise((done) => {
        server.close(() => done());
        server.closeAllConnections();
      }),
  };
  return webhook;
}
