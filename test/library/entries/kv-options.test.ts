import { expect, test } from "vitest";
import { parseOpenOptions } from "../../../src/library/entries/kv-options.ts";

const tls = { certFile: import.meta.filename, keyFile: import.meta.filename, trustedCaFile: import.meta.filename };
const parse = (options: object) => parseOpenOptions({ dataDir: "unused", ...options });

test.each(["0.0.0.0:7100", "[::]:0", "192.0.2.1:7100"])("a store without peers needs TLS to listen at %s", (listen) => {
  expect(() => parse({ listen })).toThrow(`${listen} is not a loopback address`);
  expect(parse({ listen, tls }).cluster.masters[0]?.clientUrls).toEqual([`https://${listen}`]);
});

test.each(["localhost:0", "127.0.0.1:7100", "[::1]:0"])("it listens at %s without TLS", (listen) => {
  expect(parse({ listen }).cluster.masters[0]?.clientUrls).toEqual([`http://${listen}`]);
});
