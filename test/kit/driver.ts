// A client of the driver's protocol, for tests and benchmarks.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";

export const DRIVER_PROGRAM = resolve(import.meta.dirname, "../../dist/trimast.js");

export interface DriverResponse {
  readonly id: number | null;
  readonly result?: unknown;
  readonly error?: { readonly code: number; readonly message: string; readonly data?: { readonly field: string } };
}

export class DriverClient {
  readonly #input: Writable;
  readonly #pending = new Map<number | null, PromiseWithResolvers<DriverResponse>>();
  #lastId = 0;

  constructor(input: Writable, output: Readable) {
    this.#input = input;
    const lines = createInterface({ input: output });
    lines.on("line", (line) => {
      const response = JSON.parse(line) as DriverResponse;
      this.#pending.get(response.id)?.resolve(response);
      this.#pending.delete(response.id);
    });
    lines.on("close", () => {
      for (const { reject } of this.#pending.values()) reject(new Error("the driver has ended"));
    });
  }

  /** Sends any line, and resolves to the response that has the given ID. */
  sendLine(line: string, id: number | null): Promise<DriverResponse> {
    const response = Promise.withResolvers<DriverResponse>();
    this.#pending.set(id, response);
    this.#input.write(`${line}\n`);
    return response.promise;
  }

  send(method: string, params: unknown = {}): Promise<DriverResponse> {
    const id = ++this.#lastId;
    return this.sendLine(JSON.stringify({ jsonrpc: "2.0", id, method, params }), id);
  }

  async call<T = unknown>(method: string, params: object = {}): Promise<T> {
    const { result, error } = await this.send(method, params);
    if (error !== undefined) throw new Error(error.message);
    return result as T;
  }
}

/** Starts the built program. Disposing of it ends its input, and waits for its exit. */
export function spawnDriver(env: NodeJS.ProcessEnv = {}) {
  const child = spawn(process.execPath, [DRIVER_PROGRAM, "driver"], {
    env: { ...process.env, ...env },
    stdio: ["pipe", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  const end = async (): Promise<void> => {
    child.stdin.end();
    await exited;
  };
  return { child, exited, client: new DriverClient(child.stdin, child.stdout), [Symbol.asyncDispose]: end };
}

/** Returns the CRD of `widgetNs.example.com`, whose schema has the size of a small operator's. */
export function widgetDefinition(n: number) {
  const fields = Array.from({ length: 20 }, (_, i) => [`field${i}`, { type: "string", maxLength: 63, description: `Setting ${i}.` }]);
  const part = { type: "object", properties: Object.fromEntries(fields) };
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: part, status: part } } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `widget${n}s.example.com` },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: `Widget${n}`, plural: `widget${n}s` },
      versions: [{ name: "v1", served: true, storage: true, subresources: { status: {} }, schema }],
    },
  };
}
