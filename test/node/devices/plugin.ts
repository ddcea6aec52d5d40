import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import * as grpc from "@grpc/grpc-js";
import { SocketCalls } from "../../../src/lib/wire/calls/index.ts";
import { RegistrationService, DevicePluginService as SERVICE } from "../../../src/lib/wire/gen/devices-plugin.ts";
import { Reader, type Writer } from "../../../src/lib/wire/index.ts";

interface Method {
  readonly path: string;
  readonly request: { decode(reader: Reader): unknown };
  readonly response: { encode(message: never): Writer };
}
const same = (bytes: Buffer): Buffer => bytes;

/** Offers devices that it makes up, and files of the machine for them. */
export class TestPlugin {
  readonly calls: [string, unknown][] = [];
  readonly #folder: string;
  readonly #server = new grpc.Server();
  readonly #watchers = new Set<grpc.ServerWritableStream<Buffer, Buffer>>();
  #health: Readonly<Record<string, string>>;
  /** `root`: the kubelet's folder. */
  constructor(root: string, ids: readonly string[]) {
    this.#folder = join(root, "device-plugins");
    this.#health = Object.fromEntries(ids.map((id) => [id, "Healthy"]));
  }

  async start(resourceName = "test.example/thing"): Promise<void> {
    this.#answer(SERVICE.getDevicePluginOptions, () => ({ preStartRequired: true, getPreferredAllocationAvailable: true }));
    this.#answer(SERVICE.preStartContainer, () => ({}));
    // The last ones first.
    this.#answer(SERVICE.getPreferredAllocation, ({ containerRequests: [asked] }) => ({
      containerResponses: [{ deviceIds: [...asked.availableDeviceIds].reverse().slice(0, asked.allocationSize) }],
    }));
    this.#answer(SERVICE.allocate, ({ containerRequests: [asked] }) => ({
      containerResponses: [
        {
          envs: [{ key: "THINGS", value: asked.devicesIds.join() }],
          mounts: [{ hostPath: "/etc/hostname", containerPath: "/thing/name", readOnly: true }],
          devices: [{ hostPath: "/dev/zero", containerPath: "/dev/thing", permissions: "rw" }],
          annotations: [{ key: "test.example/seen", value: "yes" }],
        },
      ],
    }));
    this.#server.addService(
      { watch: { ...definition(SERVICE.listAndWatch.path), responseStream: true } },
      {
        watch: (call: grpc.ServerWritableStream<Buffer, Buffer>) => {
          this.#watchers.add(call);
          this.#tell(call);
        },
      },
    );
    const socket = join(this.#folder, "thing.sock");
    if (existsSync(socket)) rmSync(socket);
    await new Promise<void>((done, fail) =>
      this.#server.bindAsync(`unix:${socket}`, grpc.ServerCredentials.createInsecure(), (error) => (error ? fail(error) : done())),
    );
    await this.register({ version: "v1beta1", endpoint: "thing.sock", resourceName });
  }
  async register(request: { readonly version: string; readonly endpoint: string; readonly resourceName: string }): Promise<void> {
    const errorOf = ({ details }: { readonly details: string }): Error => new Error(details);
    const calls = new SocketCalls(join(this.#folder, "kubelet.sock"), { answerBytesMax: 1_000, timeoutMs: 10_000, errorOf });
    await calls.unary(RegistrationService.register, request).finally(() => calls.close());
  }
  stop(): void {
    this.#server.forceShutdown();
  }
  setHealth(id: string, health: "Healthy" | "Unhealthy"): void {
    this.#health = { ...this.#health, [id]: health };
    for (const call of this.#watchers) this.#tell(call);
  }
  asked(name: string): readonly unknown[] {
    return this.calls.filter(([call]) => call === name).map(([, request]) => request);
  }

  #tell(call: grpc.ServerWritableStream<Buffer, Buffer>): void {
    const devices = Object.entries(this.#health).map(([id, health]) => ({ id, health }));
    call.write(Buffer.from(SERVICE.listAndWatch.response.encode({ devices }).finish()));
  }
  // biome-ignore lint/suspicious/noExplicitAny: what is asked depends on the call
  #answer(method: Method, answer: (request: any) => object): void {
    const name = method.path.split("/").at(-1) ?? "";
    const handle = (call: { readonly request: Buffer }, done: grpc.sendUnaryData<Buffer>): void => {
      const request = method.request.decode(Reader.create(call.request));
      this.calls.push([name, request]);
      done(null, Buffer.from(method.response.encode(answer(request) as never).finish()));
    };
    this.#server.addService({ [name]: definition(method.path) }, { [name]: handle });
  }
}
const definition = (path: string) => ({
  path,
  requestStream: false,
  responseStream: false,
  ...{ requestSerialize: same, requestDeserialize: same, responseSerialize: same, responseDeserialize: same },
});
