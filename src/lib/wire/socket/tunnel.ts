import { request } from "node:http";
import { request as secureRequest } from "node:https";
import type { Socket } from "node:net";
import { parseHostAndPort } from "../../base/index.ts";
import { lookup } from "../../host/lookup/index.ts";

/** Why a proxy with this URL cannot be used; undefined: it can. */
export function validateProxyUrl(url: string): string | undefined {
  if (!URL.canParse(url)) return `${url} is not a URL`;
  const { protocol } = new URL(url);
  return protocol === "http:" || protocol === "https:"
    ? undefined
    : `${protocol.slice(0, -1)} proxies are not supported; use http or https`;
}

/** Opens a connection to a host and port through an HTTP proxy (CONNECT). Rejects with the signal's reason when that aborts. */
export function connectThrough(
  proxy: string,
  { host, port }: { readonly host: string; readonly port: number },
  signal: AbortSignal,
): Promise<Socket> {
  const { protocol, hostname, username, password } = new URL(proxy);
  const isSecure = protocol === "https:";
  const to = `${host.includes(":") ? `[${host}]` : host}:${port}`;
  const login = Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString("base64");
  return new Promise((resolve, reject) => {
    const asked = (isSecure ? secureRequest : request)({
      ...parseHostAndPort(proxy),
      method: "CONNECT",
      path: to,
      headers: { host: to, ...(username === "" ? {} : { "proxy-authorization": `Basic ${login}` }) },
      agent: false,
      lookup,
      signal,
    });
    asked.once("connect", ({ statusCode }, socket, head) => {
      if (statusCode !== 200) {
        socket.destroy();
        return reject(new Error(`the proxy at ${hostname} answers ${statusCode} to CONNECT ${to}`));
      }
      if (head.length > 0) socket.unshift(head);
      resolve(socket as Socket);
    });
    asked.once("response", (response) => {
      response.destroy();
      reject(new Error(`the proxy at ${hostname} answers ${response.statusCode} to CONNECT ${to}`));
    });
    asked.once("error", (error) => reject(signal.aborted ? signal.reason : error));
    asked.end();
  });
}
