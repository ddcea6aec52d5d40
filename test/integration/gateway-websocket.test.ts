// Tier change: it is cheap for its folder.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { has, startRealEtcd } from "../kit/etcd.ts";
import { TestCluster } from "../kit/masters.ts";
import { missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { isOpen, upgrade, type WebSocketClient, webSocket } from "../kit/upgrades.ts";

interface Subject {
  readonly endpoint: string;
  stop(): Promise<void>;
}
async function ours(): Promise<Subject> {
  const cluster = await TestCluster.start(1);
  return { endpoint: cluster.endpoints, stop: () => cluster.stop() };
}
async function real(): Promise<Subject> {
  const etcd = await startRealEtcd();
  return { endpoint: etcd.endpoint, stop: () => etcd.close() };
}
const base64 = (text: string): string => Buffer.from(text).toString("base64");
interface Answer {
  readonly result?: {
    readonly created?: boolean;
    readonly canceled?: boolean;
    readonly watch_id?: string;
    readonly events?: readonly object[];
  };
  readonly error?: object;
}
const answersOf = ({ events }: WebSocketClient): readonly Answer[] =>
  events.flatMap((event) => (event.kind === "message" ? [JSON.parse(Buffer.from(event.bytes).toString("utf8")) as Answer] : []));
const isOver = ({ events }: WebSocketClient): boolean => events.some(({ kind }) => kind === "close");

/** What holds for both, so that clients of the one work with the other. */
describe.each([
  { name: "ours", start: ours, isThere: true },
  { name: "a real etcd", start: real, isThere: has("etcd") },
])("the gateway over WebSockets: $name", ({ start, isThere }) => {
  let subject: Subject;
  beforeAll(async () => {
    if (isThere) subject = await start();
  });
  afterAll(() => subject?.stop());
  const open = async (path: string, protocols: readonly string[] = []): Promise<WebSocketClient> => {
    const socket = await webSocket(`${subject.endpoint}${path}`, {}, protocols);
    isOpen(socket);
    return socket;
  };
  const put = (key: string): Promise<Response> =>
    fetch(`${subject.endpoint}/v3/kv/put`, { method: "POST", body: JSON.stringify({ key: base64(key), value: base64("1") }) });
  const watch = (key: string): Buffer => Buffer.from(JSON.stringify({ create_request: { key: base64(key) } }));

  test.skipIf(lacks(missingUnless(isThere, "etcd")))("a watch tells of changes, and more watches join it while it runs", async () => {
    const socket = await open("/v3/watch");
    socket.send(watch("a"));
    await until("it is made", () => answersOf(socket).some(({ result }) => result?.created));
    await put("a");
    await until("it tells", () => answersOf(socket).some(({ result }) => (result?.events ?? []).length === 1));
    socket.send(watch("b"));
    await until("the second is made", () => answersOf(socket).filter(({ result }) => result?.created).length === 2);
    await put("b");
    await until("both have told", () => answersOf(socket).filter(({ result }) => (result?.events ?? []).length === 1).length === 2);
    socket.send(Buffer.from('{"cancel_request":{"watch_id":1}}'));
    await until("the second has ended", () => answersOf(socket).some(({ result }) => result?.canceled && result.watch_id === "1"));
    socket.close();
  });
  test.skipIf(lacks(missingUnless(isThere, "etcd")))("a request may come in pieces, and several in one", async () => {
    const socket = await open("/v3/watch?method=GET");
    const text = watch("c").toString();
    socket.send(Buffer.from(text.slice(0, 17)));
    socket.send(Buffer.from(`${text.slice(17)}${watch("d")}`));
    await until("both are made", () => answersOf(socket).filter(({ result }) => result?.created).length === 2);
    socket.close();
  });
  test.skipIf(lacks(missingUnless(isThere, "etcd")))("a token comes as a protocol", async () => {
    const socket = await open("/v3/watch", ["Bearer", "any"]);
    expect(socket.protocol).toBe("Bearer");
    socket.close();
  });
  test.skipIf(lacks(missingUnless(isThere, "etcd")))(
    "an offer of HTTP/2 is not taken: the request is an ordinary one, also with a body",
    async () => {
      const answer = await upgrade(`${subject.endpoint}/version`, {}, { upgrade: "h2c", "http2-settings": "AAMAAABkAAQAAP__" });
      expect(answer).toMatchObject({ kind: "refused", code: 200 });
    },
  );
});

describe("the gateway over WebSockets", () => {
  let subject: Subject;
  beforeAll(async () => {
    subject = await ours();
  });
  afterAll(() => subject?.stop());

  test("answers one request where a method takes one, and ends", async () => {
    const socket = await webSocket(`${subject.endpoint}/v3/kv/range`, {}, []);
    isOpen(socket);
    socket.send(Buffer.from(JSON.stringify({ key: base64("none") })));
    await until("it ends", () => isOver(socket));
    expect(answersOf(socket)).toMatchObject([{ header: {} }]);
  });
  test("is refused to pages of other origins", async () => {
    const headers = { origin: "https://pages.example" };
    expect(await webSocket(`${subject.endpoint}/v3/watch`, {}, [], headers)).toMatchObject({ kind: "refused", code: 403 });
  });
  test("is refused without the headers of a WebSocket", async () => {
    expect(await upgrade(`${subject.endpoint}/v3/watch`, {}, { upgrade: "websocket" })).toMatchObject({ kind: "refused", code: 400 });
  });
  test("says why a path is none, and ends", async () => {
    const socket = await webSocket(`${subject.endpoint}/v3/nothing`, {}, []);
    isOpen(socket);
    await until("it ends", () => isOver(socket));
    expect(answersOf(socket)).toEqual([{ code: 5, message: "Not Found" }]);
  });
});
