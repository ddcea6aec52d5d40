import * as grpc from "@grpc/grpc-js";
import { asBuffer } from "../../../lib/base/index.ts";
import { HealthService, HealthCheckResponseServingStatus as Serving } from "../../../lib/wire/gen/grpc-health.ts";
import { ANSWER_BYTES_MAX } from "./limits.ts";
import { FINE, failed, type Outcome } from "./outcome.ts";

const identity = (bytes: Buffer): Buffer => bytes;
const nameOf = (status: number): string => Object.entries(Serving).find(([, value]) => value === status)?.[0] ?? String(status);

/** Asks a server whether it, or one service of it, is healthy. `dialled`: where its address cannot be reached, one that leads there. */
export function askHealth(address: string, service: string, timeoutSeconds: number, dialled = address): Promise<Outcome> {
  const { path, request, response } = HealthService.check;
  const client = new grpc.Client(dialled, grpc.credentials.createInsecure(), {
    "grpc.max_receive_message_length": ANSWER_BYTES_MAX,
    "grpc.default_authority": address,
    "grpc.enable_http_proxy": 0,
  });
  const options = { deadline: Date.now() + timeoutSeconds * 1_000 };
  return new Promise((resolve) => {
    const bytes = asBuffer(request.bytes({ service }));
    client.makeUnaryRequest(path, identity, identity, bytes, new grpc.Metadata(), options, (error, answer) => {
      client.close();
      if (error !== null) resolve(failed(wordsOf(error, address, timeoutSeconds)));
      else {
        const { status } = response.from(answer as Buffer);
        resolve(status === Serving.SERVING ? FINE : failed(`service unhealthy (responded with "${nameOf(status)}")`));
      }
    });
  });
}

function wordsOf({ code, details }: grpc.ServiceError, address: string, timeoutSeconds: number): string {
  if (code === grpc.status.UNIMPLEMENTED)
    return `error: this server does not implement the grpc health protocol (grpc.health.v1.Health): ${details}`;
  if (code === grpc.status.DEADLINE_EXCEEDED || code === grpc.status.UNAVAILABLE)
    return `timeout: failed to connect service "${address}" within ${timeoutSeconds}s: context deadline exceeded`;
  return `error: health rpc probe failed: ${details}`;
}
