import type { RequestListener } from "node:http";
import { judgePage, type PagePolicy, type PageVerdict, UNHEARD } from "../../../lib/wire/http/index.ts";
import { type HttpService, serverNameOf } from "./wire-server.ts";

/** Guards of the client port: what a browser can send is looked at before anything is served. gRPC never comes here, since browsers cannot
 *  speak it and Go's clients put other things than names into `:authority`. */

export function guardListener(policy: PagePolicy, serve: RequestListener): RequestListener {
  return (request, response) => {
    const { host, origin } = request.headers;
    const verdict = judgePage({ host, origin, serverName: serverNameOf(request.socket) }, policy);
    if (verdict.kind === "refused") {
      request.resume();
      response.writeHead(verdict.status, REFUSED_HEADERS).end(refusal(verdict));
      return;
    }
    for (const [name, value] of corsOf(verdict)) response.setHeader(name, value);
    serve(request, response);
  };
}

export function guardExchange(policy: PagePolicy, serve: HttpService): HttpService {
  return (exchange, serverName, certificateName) => {
    const header = (name: string): string | undefined => exchange.head.headers.find(([key]) => key === name)?.[1];
    const verdict = judgePage({ host: header(":authority") ?? header("host"), origin: header("origin"), serverName }, policy);
    if (verdict.kind !== "refused") return serve(exchange, serverName, certificateName);
    exchange.respond(verdict.status, Object.entries(REFUSED_HEADERS));
    exchange.end(Buffer.from(refusal(verdict), "utf8"));
    return UNHEARD;
  };
}

const REFUSED_HEADERS = { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff" } as const;
const refusal = ({ status, message }: Extract<PageVerdict, { kind: "refused" }>): string =>
  `${message} with ${status === 421 ? "--host-whitelist, or spec.allowedHosts" : "--cors, or spec.allowedOrigins"}\n`;

/** As etcd answers pages that `--cors` names. */
const corsOf = (verdict: PageVerdict): readonly (readonly [string, string])[] =>
  verdict.kind !== "allowed"
    ? []
    : [
        ["access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE"],
        ["access-control-allow-origin", verdict.origin],
        ["access-control-allow-headers", "accept, content-type, authorization"],
      ];
