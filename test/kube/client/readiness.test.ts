import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { findReady } from "../../../src/kube/client/index.ts";

/** Starts a server that responds with these status codes in order, and leaves later requests hanging. */
async function serve(...codes: number[]): Promise<string> {
  const server = createServer((_request, response) => {
    const code = codes.shift();
    if (code !== undefined) response.writeHead(code).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("a server that becomes ready is found while another one is silent", async () => {
  const [silent, electing] = [await serve(), await serve(500, 500, 200)];
  expect(await findReady([silent, electing], {})).toEqual({ ready: electing, unready: [], silent: [silent] });
});

test("servers that have all answered are not asked again", async () => {
  const unready = await serve(500, 200);
  expect(await findReady([unready], {})).toEqual({ ready: undefined, unready: [unready], silent: [] });
});
