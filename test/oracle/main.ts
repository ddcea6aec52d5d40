import "../kit/home.ts";

import { resolve } from "node:path";
import { TestCluster } from "../kit/masters.ts";
import { missingNewEtcdctl } from "../kit/missing.ts";
import { API_FOLDERS, type ApiFolder, apiFiles, LOOPS_FOLDER, NODE_FOLDER, playApi, recordApi } from "./api.ts";
import { etcdFiles, missing, NEED_NEW_CLIENT, play } from "./etcd.ts";
import { hasOnlyLoopback, missingForRecording, RECORDABLE_FOLDERS, rerunOnLoopback } from "./record.ts";
import { missingForFolder, startSubject, startUpstreamSubject } from "./subjects.ts";
import { recordSurface } from "./surface.ts";

const FOLDERS: readonly string[] = ["etcd", ...API_FOLDERS, LOOPS_FOLDER, NODE_FOLDER];

/**
 * `npm run oracle` plays every file against fresh masters, the store's against one and against three. `-- etcd|http|corpus|crd|kubectl|kubectl-1.27|loops|node
 * ... [TEXT...]`: those of some folders, whose names contain a TEXT. With `--record`, the programs in $PEERS respond instead, and the files are rewritten.
 */
async function main(): Promise<number> {
  const named = new Set(process.argv.slice(2));
  const isRecording = named.delete("--record");
  const folders = FOLDERS.filter((folder) => named.has(folder));
  const wanted = [...named].filter((a) => !folders.includes(a));
  if (folders.length === 0 && wanted.length > 0) {
    console.error(`no such folder: ${wanted[0]}. usage: npm run oracle [-- [--record] ${FOLDERS.join("|")} ... [TEXT...]]`);
    return 2;
  }
  if (isRecording) return record(folders.length === 0 ? RECORDABLE_FOLDERS : (folders as ApiFolder[]), wanted);
  let failed = 0;
  for (const folder of folders.length === 0 ? FOLDERS : folders)
    failed += folder === "etcd" ? await etcdFolder(wanted) : await apiFolder(folder as ApiFolder, wanted);
  return failed === 0 ? 0 : 1;
}
const chosen = (files: readonly string[], wanted: readonly string[]): readonly string[] =>
  files.filter((f) => wanted.length === 0 || wanted.some((w) => f.includes(w)));

async function etcdFolder(wanted: readonly string[]): Promise<number> {
  const why = missing();
  if (why !== undefined) return cannot(why);
  for (const { file, steps, minor } of NEED_NEW_CLIENT) {
    const lack = missingNewEtcdctl(minor);
    if (lack !== undefined) console.log(`skip steps ${steps.join(", ")} of ${file}: ${lack}`);
  }
  let failed = 0;
  for (const masters of [1, 3]) failed += await playAll(chosen(etcdFiles(), wanted), masters);
  return failed;
}
function cannot(why: string): number {
  console.error(`the oracle cannot be played: ${why}`);
  return 1;
}

async function apiFolder(folder: ApiFolder, wanted: readonly string[]): Promise<number> {
  const why = missingForFolder(folder);
  if (why !== undefined) return cannot(why);
  const total = { passed: 0, failed: 0, allowed: 0 };
  const subject = await startSubject(folder);
  await stopping(subject, async () => {
    for (const file of chosen(apiFiles(folder), wanted)) {
      const o = await playApi(folder, file, subject.kubeconfig, subject.inside);
      total.passed += o.passed;
      total.failed += o.failed;
      total.allowed += o.allowed;
      console.log(`${o.failed === 0 ? "ok  " : "FAIL"} ${folder}/${file}: ${o.passed} same, ${o.failed} differ`);
      if (o.failed > 0) console.log(o.report);
    }
  });
  console.log(`${folder}: ${total.passed} passed, ${total.failed} failed, ${total.allowed} differ as allowed`);
  return total.failed;
}

async function record(folders: readonly ApiFolder[], wanted: readonly string[]): Promise<number> {
  if (!process.env["PEERS"] || folders.some((folder) => !RECORDABLE_FOLDERS.includes(folder))) {
    console.error(`usage: PEERS=FOLDER npm run oracle -- --record [${RECORDABLE_FOLDERS.join("|")} ... [TEXT...]]`);
    return 2;
  }
  const peers = resolve(process.env["PEERS"]);
  const why = folders.map((folder) => missingForRecording(folder, peers)).find((reason) => reason !== undefined);
  if (why !== undefined) return cannot(why);
  if (!hasOnlyLoopback()) return rerunOnLoopback();
  for (const folder of folders) {
    const subject = await startUpstreamSubject(folder, peers);
    await stopping(subject, async () => {
      if (folder === "http" && (wanted.length === 0 || wanted.includes("surface"))) await recordSurface(subject.kubeconfig);
      for (const file of chosen(apiFiles(folder), wanted)) {
        await recordApi(folder, file, subject.kubeconfig);
        console.log(`recorded ${folder}/${file}`);
      }
    });
  }
  return 0;
}

/** Ends what runs for the work, also when the work is interrupted. */
async function stopping(running: { stop(): Promise<void> }, work: () => Promise<void>): Promise<void> {
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopped ??= running.stop();
    return stopped;
  };
  const interrupted = (): void => void stop().finally(() => process.exit(INTERRUPTED));
  // A terminal interrupts the whole group, and the script that started this process passes the signal on: it comes twice.
  process.on("SIGINT", interrupted);
  try {
    await work();
  } finally {
    await stop();
    process.off("SIGINT", interrupted);
  }
}
const INTERRUPTED = 130;

async function playAll(files: readonly string[], masters: number): Promise<number> {
  const total = { passed: 0, failed: 0, allowed: 0 };
  const cluster = await TestCluster.start(masters);
  await stopping(cluster, async () => {
    for (const file of files) {
      const o = await play(file, { endpoint: (await cluster.leader()).endpoint, members: masters });
      total.passed += o.passed;
      total.failed += o.failed;
      total.allowed += o.allowed;
      console.log(`${o.failed === 0 ? "ok  " : "FAIL"} ${file} on ${masters}: ${o.passed} same, ${o.failed} differ`);
      if (o.failed > 0) console.log(o.report);
    }
  });
  console.log(
    `${masters} member${masters > 1 ? "s" : ""}: ${total.passed} passed, ${total.failed} failed, ${total.allowed} differ as allowed`,
  );
  return total.failed;
}

process.exitCode = await main();
