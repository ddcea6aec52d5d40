import { type RestClient, reasonOf } from "../../../kube/client/index.ts";
import { encodeJson, parseJson } from "../../../lib/base/index.ts";
import type { HttpResponse } from "../../../lib/http/types.ts";
import { textResponse } from "../server/responses.ts";
import { isVolumeName, isVolumePath } from "./folder/index.ts";
import type { CreateVolumeResult, VolumeFolder } from "./volume-folder.ts";

// The volume provisioner runs in the control plane, but a local volume's folder is on a node. This module has both ends of the
// HTTP calls between them, which go through the API server's node proxy.

/** Deleting a large volume may exceed this timeout. The node keeps deleting, so a retry has less to do. */
const CALL_TIMEOUT_MS = 30_000;
const BYTES_DIGITS_MAX = 30;

/**
 * Returns a client that manages a node's volumes over HTTP. The control plane calls the node, rather than the node
 * watching PVs, so that nodes need no write access to PVs. With that access, a node could expose any path on another
 * machine to a pod.
 */
export function remoteVolumeFolder(client: RestClient, nodeName: string): VolumeFolder {
  const call = async (name: string, action: string, query: Readonly<Record<string, string>> = {}): Promise<string> => {
    const path = `/api/v1/nodes/${nodeName}/proxy/volumes/${name}/${action}`;
    return client.text({ method: "POST", path, query, signal: AbortSignal.timeout(CALL_TIMEOUT_MS) }).catch((error: Error) => {
      // Strip the API status from the error, because callers would mistake NotFound for a deleted object and not retry.
      throw reasonOf(error) === undefined ? error : new Error(error.message, { cause: error });
    });
  };
  return {
    create: async (name, { claim, bytes, isBlockDevice }) => {
      const responseText = await call(name, "make", { claim, bytes: String(bytes), disk: String(isBlockDevice) });
      // The node returns either the new volume's path, or the reason why it is impossible to provide the volume there.
      const { path, impossible } = parseJson(responseText) as { readonly path?: unknown; readonly impossible?: unknown };
      if (typeof impossible === "string") return { impossible };
      if (typeof path !== "string" || !isVolumePath(path, name)) throw new Error(`node ${nodeName} returned an invalid volume path`);
      return { path };
    },
    grow: async (name, bytes) => {
      await call(name, "grow", { bytes: String(bytes) });
    },
    recordClaim: async (name, claim) => {
      await call(name, "note", { claim });
    },
    remove: async (name) => {
      await call(name, "remove");
    },
  };
}

/** Serves POST /volumes/NAME/ACTION on the node. The caller supplies only a volume's name, never a path. */
export async function handleVolumeRequest(
  folder: VolumeFolder,
  [name = "", action]: readonly string[],
  query: URLSearchParams,
): Promise<HttpResponse> {
  if (!isVolumeName(name)) return textResponse(400, "the volume name must have the form pvc-UID");
  const [claim, size] = [query.get("claim") ?? "", query.get("bytes") ?? "0"];
  const isNumber = size !== "" && size.length <= BYTES_DIGITS_MAX && [...size].every((digit) => digit >= "0" && digit <= "9");
  if (!isNumber) return textResponse(400, "bytes must be a non-negative integer");
  const respond = (work: Promise<CreateVolumeResult> | Promise<void>): Promise<HttpResponse> =>
    work.then(
      (result) => textResponse(200, encodeJson(result ?? {}), "application/json"),
      ({ message }: Error) => textResponse(500, message),
    );
  switch (action) {
    case "make":
      return respond(folder.create(name, { claim, bytes: BigInt(size), isBlockDevice: query.get("disk") === "true" }));
    case "grow":
      return respond(folder.grow(name, BigInt(size)));
    case "note":
      return respond(folder.recordClaim(name, claim));
    case "remove":
      return respond(folder.remove(name));
    default:
      return textResponse(404, "404 page not found");
  }
}
