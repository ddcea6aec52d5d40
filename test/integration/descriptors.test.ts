// Tier change: it is cheap for its folder.
import { readdirSync } from "node:fs";
import { connect } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { DESCRIPTORS_RESERVED } from "../../src/lib/wire/socket/limits.ts";
import { PROGRAM } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { STARTED_MS_MAX } from "../kit/etcd.ts";
import { launchEtcd } from "../kit/etcd-member.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { Raw } from "../lib/wire/raw.ts";

const FILES_MAX = 400;

test.skipIf(lacks(missingProgram("prlimit")))("clients cannot take the descriptors that the log needs", async () => {
  const at = new Workshop();
  const [port = 0, peerPort] = await freePorts(2);
  const [client = "", peerUrl = ""] = [port, peerPort].map((one) => `http://127.0.0.1:${one}`);
  const command = ["prlimit", `--nofile=${FILES_MAX}:${FILES_MAX}`, process.execPath, PROGRAM, "etcd"];
  const member = launchEtcd(command, { name: "default", dataDir: at.path("e"), endpoint: client, peerUrl }, []);
  const clients: Raw[] = [];
  onTestFinished(async () => {
    for (const one of clients) one.end();
    await stopProcess(member);
    await at.close();
  });
  const isServed = async (): Promise<boolean> => (await fetch(`${client}/health`)).ok;
  await until("it serves", isServed, STARTED_MS_MAX);

  const request = Buffer.from("GET /version HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
  for (let i = 0; i < FILES_MAX; i++) clients.push(new Raw(connect(port, "127.0.0.1")).say(request));
  await until("each is served or refused", async () => clients.every((one) => one.isOver || one.bytes.length > 0));
  expect(readdirSync(`/proc/${member.pid}/fd`).length).toBeLessThan(FILES_MAX - DESCRIPTORS_RESERVED + 10);

  for (const one of clients) one.end();
  await until("it serves again", isServed);
});
