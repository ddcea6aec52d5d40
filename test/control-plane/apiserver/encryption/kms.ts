import * as grpc from "@grpc/grpc-js";
import { KeyManagementServiceService as SERVICE } from "../../../../src/lib/wire/gen/kms-kms.ts";
import { Reader, type Writer } from "../../../../src/lib/wire/index.ts";

const MASK = 0x5a;
const same = (bytes: Buffer): Buffer => bytes;
const masked = (bytes: Uint8Array): Buffer => Buffer.from(bytes.map((byte) => byte ^ MASK));

interface Method<Q, A> {
  readonly path: string;
  readonly request: { decode(reader: Reader): Q };
  readonly response: { encode(answer: A): Writer };
}

/** A KMS plugin on a unix socket whose cipher anybody can undo. It can end, and start again. */
export class TestKms {
  keyId = "kek-1";
  healthz = "ok";
  /** What it does with data keys that others made. */
  decrypts: "yes" | "with an error" | "never" = "yes";
  /** What it was asked. */
  readonly calls: string[] = [];
  readonly #socket: string;
  #server: grpc.Server | undefined;
  constructor(socket: string) {
    this.#socket = socket;
  }
  get endpoint(): string {
    return `unix://${this.#socket}`;
  }

  async start(): Promise<void> {
    const server = new grpc.Server();
    const add = <Q, A>(name: string, { path, request, response }: Method<Q, A>, answer: (asked: Q) => A): void => {
      const form = { requestSerialize: same, requestDeserialize: same, responseSerialize: same, responseDeserialize: same };
      const answered: grpc.handleUnaryCall<Buffer, Buffer> = (call, done) => {
        this.calls.push(name);
        if (name === "decrypt" && this.decrypts === "never") return;
        if (name === "decrypt" && this.decrypts === "with an error") return done({ code: grpc.status.INTERNAL, details: "sealed" });
        done(null, Buffer.from(response.encode(answer(request.decode(Reader.create(call.request)))).finish()));
      };
      server.addService({ [name]: { path, requestStream: false, responseStream: false, ...form } }, { [name]: answered });
    };
    add("status", SERVICE.status, () => ({ version: "v2", healthz: this.healthz, keyId: this.keyId }));
    const annotations = [{ key: "local.test", value: Buffer.from("a") }];
    add("encrypt", SERVICE.encrypt, ({ plaintext }) => ({ ciphertext: masked(plaintext), keyId: this.keyId, annotations }));
    add("decrypt", SERVICE.decrypt, ({ ciphertext }) => ({ plaintext: masked(ciphertext) }));
    await new Promise<void>((done, fail) =>
      server.bindAsync(`unix:${this.#socket}`, grpc.ServerCredentials.createInsecure(), (error) => (error ? fail(error) : done())),
    );
    this.#server = server;
  }
  stop(): void {
    this.#server?.forceShutdown();
    this.#server = undefined;
  }
}
