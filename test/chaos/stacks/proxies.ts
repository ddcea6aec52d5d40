import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { freePorts } from "../../kit/ports.ts";
import { stopProcess } from "../../kit/processes.ts";
import { until } from "../../kit/until.ts";
import type { Server, Side } from "./server.ts";

export type ProxyName = "haproxy" | "haproxy-large" | "nginx";

interface Route {
  readonly port: number;
  readonly upstream: string;
  readonly folder: string;
  /** At the API, the proxy presents the server's own certificate and key from the file `pem`. */
  readonly tls: { readonly pem: string; readonly ca: string } | undefined;
}

const configureHaproxy = ({ port, upstream, tls }: Route, bufferBytes: number): string => `
global
  maxconn 100
  tune.bufsize ${bufferBytes}
defaults
  mode http
  timeout connect 60s
  timeout client 60s
  timeout server 60s
listen proxy
  bind 127.0.0.1:${port} ${tls ? `ssl crt ${tls.pem} alpn h2` : "proto h2"}
  http-reuse always
  server master ${upstream} ${tls ? `ssl ca-file ${tls.ca} alpn h2` : "proto h2"}
`;

/** Only `grpc_pass` speaks HTTP/2 to an upstream. It forwards other requests as well. */
const configureNginx = ({ port, upstream, folder, tls }: Route): string => `
daemon off;
master_process off;
pid ${folder}/nginx.pid;
events {}
http {
  access_log off;
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${folder}/${kind};`).join(" ")}
  upstream master { server ${upstream}; keepalive 64; keepalive_requests 10000000; }
  server {
    listen 127.0.0.1:${port} http2 ${tls ? `ssl; ssl_certificate ${tls.pem}; ssl_certificate_key ${tls.pem}` : ""};
    keepalive_requests 10000000;
    location / { grpc_pass ${tls ? "grpcs" : "grpc"}://master; }
  }
}
`;

const haproxyWith = (bufferBytes: number) => ({
  program: "haproxy",
  configure: (route: Route) => configureHaproxy(route, bufferBytes),
  flags: ["-db", "-f"],
});
const PROXIES = {
  haproxy: haproxyWith(16 * 1024),
  "haproxy-large": haproxyWith(2 * 1024 * 1024),
  nginx: { program: "nginx", configure: configureNginx, flags: ["-e", "stderr", "-c"] },
} as const;

/** Starts a proxy that speaks HTTP/2 to its clients and to the server. */
export async function startProxy(
  name: ProxyName,
  server: Server,
  side: Side,
  folder: string,
): Promise<{ port: number; child: ChildProcess }> {
  const [port = 0] = await freePorts(1);
  const [pem, file] = [join(folder, "proxy.pem"), join(folder, `${name}.conf`)];
  writeFileSync(pem, ["apiserver.crt", "apiserver.key"].map((part) => readFileSync(server.pkiFile(part), "utf8")).join("\n"));
  const tls = side === "api" ? { pem, ca: server.pkiFile("ca.crt") } : undefined;
  writeFileSync(file, PROXIES[name].configure({ port, upstream: `127.0.0.1:${server.port(side)}`, folder, tls }));
  const child = spawn(PROXIES[name].program, [...PROXIES[name].flags, file], { stdio: ["ignore", "ignore", "inherit"] });
  const kill = (): void => void child.kill();
  process.once("exit", kill);
  child.once("exit", () => process.off("exit", kill));
  try {
    await once(child, "spawn");
    await until(`${name} listens`, () => isListening(port));
  } catch (error) {
    await stopProcess(child, "SIGTERM");
    throw error;
  }
  return { port, child };
}

async function isListening(port: number): Promise<boolean> {
  const socket = connect(port, "127.0.0.1");
  await once(socket, "connect").finally(() => socket.destroy());
  return true;
}
