import { MessageChannel } from "node:worker_threads";
import { etcdMethods, statusOf } from "../../src/store/etcd/rpc/index.ts";
import { EtcdStub } from "../../src/store/etcd/rpc/stub/index.ts";
import { serveThread, ThreadCalls } from "../../src/store/etcd/thread/index.ts";
import type { Store } from "../conformance/etcd/subject.ts";
import { openAlone } from "./alone.ts";

const nowMs = (): number => performance.now();

/** One member, asked as the thread of the API asks it. */
export async function openBehindThread(): Promise<Store> {
  const store = await openAlone();
  const { port1, port2 } = new MessageChannel();
  const methods = etcdMethods(store.api);
  const server = serveThread({ port: port1, methods, nowMs, statusOf });
  const api = new EtcdStub(new ThreadCalls({ port: port2, paths: methods.map((m) => m.path), nowMs }));
  return {
    api,
    version: store.version,
    close: async () => {
      api.close();
      server.close();
      await store.close();
    },
  };
}
