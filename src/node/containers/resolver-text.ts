import { readFile } from "node:fs/promises";
import type { DnsConfig } from "../cri/api/index.ts";

/** The second one names the servers behind a cache on the machine's loopback, which pods do not reach. */
const MACHINE_FILES = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"];
const LOOPBACK_SERVER = /^nameserver\s+127\./m;

/** /etc/resolv.conf of a pod; the machine's if the pod has no settings. */
export async function resolverText(dns: DnsConfig | undefined): Promise<string> {
  if (dns === undefined) return machineText();
  const line = (name: string, values: readonly string[]): readonly string[] =>
    values.length === 0 ? [] : [`${name} ${values.join(" ")}\n`];
  return [
    ...line("search", dns.searches),
    ...dns.servers.flatMap((server) => line("nameserver", [server])),
    ...line("options", dns.options),
  ].join("");
}

async function machineText(): Promise<string> {
  const texts = await Promise.all(MACHINE_FILES.map((file) => readFile(file, "utf8").catch(() => "")));
  return texts.find((text) => text !== "" && !LOOPBACK_SERVER.test(text)) ?? texts[0] ?? "";
}
