import { connect as connectTls } from "node:tls";
import { expect, test } from "vitest";
import { TestCa } from "../../kit/certificates.ts";
import { until } from "../../kit/until.ts";
import { Field as EtcdField, type FieldTls } from "../wire/field.ts";
import { Raw } from "../wire/raw.ts";
import { Field } from "./field.ts";

/** Requests over HTTP/1.1 that arrive while the answer before them is still on its way out: node:http pauses its parser then. */

const REQUESTS = 12;
/** More than a socket takes at once, and more than one TLS record. */
const BODY_BYTES = 300 * 1024;
const POST = Buffer.from(
  `POST /echo HTTP/1.1\r\nhost: localhost\r\ncontent-length: ${BODY_BYTES}\r\n\r\n${"y".repeat(BODY_BYTES)}`.repeat(REQUESTS),
);
const answersOf = (raw: Raw): number => raw.bytes.toString("latin1").split("HTTP/1.1 200").length - 1;

async function expectAllAnswered(raw: Raw): Promise<void> {
  raw.say(POST);
  await until("all are answered, or the connection is gone", async () => raw.closed || answersOf(raw) === REQUESTS);
  const answers = answersOf(raw);
  raw.end();
  expect(answers).toBe(REQUESTS);
}

test("the API's port answers each of many large requests in a row", async () => {
  const field = await Field.open();
  await expectAllAnswered(await field.raw("http/1.1"));
  await field.close();
});

test("the store's port does too", async () => {
  const authority = new TestCa();
  const { certFile, keyFile } = authority.issue("server");
  const tls: FieldTls = { files: { kind: "files", certFile, keyFile }, ca: authority.ca.certPem };
  const field = await EtcdField.open("wire", tls);
  const socket = connectTls({ host: "127.0.0.1", port: field.port.port, ca: tls.ca, ALPNProtocols: ["http/1.1"] });
  await new Promise((resolve) => socket.once("secureConnect", resolve));
  await expectAllAnswered(new Raw(socket));
  await field.port.close();
  authority.remove();
});
