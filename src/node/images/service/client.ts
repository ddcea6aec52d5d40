import { type IncomingMessage, request } from "node:http";
import { pipeline, Readable } from "node:stream";
import { utf8Text } from "../../../lib/base/index.ts";
import { shortSocketPath } from "../../../lib/http/index.ts";
import { RegistryError, readBody } from "../index.ts";
import type { NodeImage, NodeImages } from "./operations.ts";
import { type ImageFailure, type ImageRequest, ImageServiceError, NAME_HEADER, type Verb } from "./protocol.ts";

/** A list of ten thousand images. */
const ANSWER_BYTES_MAX = 16 * 1024 * 1024;

/** The images of a node that runs, through its socket. */
export function remoteImages(socketPath: string): NodeImages {
  const call = <T>(verb: Verb, body: ImageRequest = {}): Promise<T> =>
    exchange(socketPath, { verb, headers: {}, body: Readable.from([JSON.stringify(body)]) });
  return {
    list: () => call<readonly NodeImage[]>("list"),
    import: (archive, name) =>
      exchange(socketPath, { verb: "import", headers: name === undefined ? {} : { [NAME_HEADER]: name }, body: Readable.from(archive) }),
    remove: (name) => call<boolean>("remove", { name }),
    pull: (name, credentials) => call<NodeImage>("pull", { name, credentials }),
    push: (name, { to, credentials }) => call<NodeImage>("push", { name, to, credentials }),
  };
}

interface Call {
  readonly verb: Verb;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Readable;
}
async function exchange<T>(socketPath: string, { verb, headers, body }: Call): Promise<T> {
  const place = shortSocketPath(socketPath);
  const outgoing = request({ socketPath: place.path, method: "POST", path: `/${verb}`, headers, agent: false });
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      outgoing.once("response", resolve);
      pipeline(body, outgoing, (error) => error && reject(error));
    });
    const answer: unknown = JSON.parse(utf8Text(await readBody(response, ANSWER_BYTES_MAX)));
    if (response.statusCode === 200) return answer as T;
    const { message, registryCode } = answer as ImageFailure;
    throw registryCode === undefined ? new ImageServiceError(message) : new RegistryError(registryCode, message);
  } finally {
    // The node may answer before it has all of an archive.
    outgoing.destroy();
    place.close();
  }
}
