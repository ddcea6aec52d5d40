import { expect, test, vi } from "vitest";
import { loopbackTransport, loopbackUser } from "../../../src/kube/client/loopback.ts";

test("a stream ends on both sides if its request was aborted before the server began it", async () => {
  const request = new AbortController();
  const closed = vi.fn();
  const transport = loopbackTransport({
    identity: loopbackUser("a"),
    handle: async () => {
      request.abort();
      return { kind: "stream", code: 200, headers: new Map(), start: () => ({ drained() {}, closed }) };
    },
  });
  const response = await transport.request({
    method: "GET",
    path: "/",
    headers: {},
    body: undefined,
    signal: request.signal,
    stream: true,
  });
  expect(closed).toHaveBeenCalledOnce();
  expect(await response.bytes()).toHaveLength(0);
});
