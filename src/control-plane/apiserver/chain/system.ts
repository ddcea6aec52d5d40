import { encodeJson, utf8 } from "../../../lib/base/index.ts";
import type { ApiRequest } from "./types.ts";
import { SYSTEM_MASTERS_GROUP, userOf } from "./users.ts";

const SYSTEM = userOf("system:apiserver", [SYSTEM_MASTERS_GROUP]);

/** A request of the apiserver itself. It goes through the whole chain, as the same user as Kubernetes' own loopback client. */
export function systemRequest(asked: {
  readonly method: "POST" | "PUT" | "PATCH" | "DELETE";
  readonly url: string;
  readonly type: string;
  readonly body: object;
}): ApiRequest {
  const headers: Readonly<Record<string, string>> = {
    "content-type": asked.type,
    accept: "application/json",
    "user-agent": "kube-apiserver",
  };
  return {
    method: asked.method,
    url: asked.url,
    header: (name) => headers[name],
    headerNames: () => Object.keys(headers),
    body: () => Promise.resolve(utf8(encodeJson(asked.body))),
    certificate: undefined,
    identity: SYSTEM,
    remoteAddress: "",
    signal: new AbortController().signal,
  };
}
