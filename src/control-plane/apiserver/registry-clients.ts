import { encodeJson, utf8 } from "../../lib/base/index.ts";
import { type ApiRequest, type ApiResponse, requestWith } from "./chain/index.ts";

/** The distribution API of images. */
const PATH = /^\/v2(?:[/?]|$)/;
export const isForImages = (url: string): boolean => PATH.test(url);

const REFUSED = encodeJson({
  errors: [{ code: "UNAUTHORIZED", message: "log in with any name, and a token of the cluster as the password" }],
});

/**
 * Clients of registries know no bearer tokens of Kubernetes: they send them as passwords, after they were asked for one. `docker login` and
 * `skopeo --creds` work so.
 */
export function withPasswords(handle: (request: ApiRequest) => Promise<ApiResponse>): (request: ApiRequest) => Promise<ApiResponse> {
  return async (request) => {
    if (!isForImages(request.url)) return handle(request);
    const token = passwordOf(request.header("authorization"));
    const response = await handle(token === undefined ? request : withToken(request, token));
    const hasCredential = request.header("authorization") !== undefined || request.certificate !== undefined;
    const isUnknown = response.code === 401 || (response.code === 403 && !hasCredential);
    if (!isUnknown) return response;
    const headers = new Map(response.headers).set("www-authenticate", 'Basic realm="trimast"').set("content-type", "application/json");
    return { kind: "bytes", code: 401, headers, body: [utf8(REFUSED)] };
  };
}

function passwordOf(header: string | undefined): string | undefined {
  const [scheme = "", value = ""] = (header ?? "").split(" ");
  if (scheme.toLowerCase() !== "basic") return undefined;
  const text = Buffer.from(value, "base64").toString("utf8");
  return text.slice(text.indexOf(":") + 1);
}

const withToken = (request: ApiRequest, token: string): ApiRequest =>
  requestWith(request, { header: (name) => (name === "authorization" ? `Bearer ${token}` : request.header(name)) });
