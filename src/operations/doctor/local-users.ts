import { get, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { listLiveMasters, readClusterFile } from "../../cluster/directory/index.ts";
import { SILENT } from "../../lib/host/index.ts";
import { type AdmitSocket, createLocalUserFilter, testOwnConnection } from "../../lib/host/node/index.ts";

const RESPONSE_MS_MAX = 5_000;
const FORBIDDEN = 403;

/**
 * A store without TLS admits local clients by their OS user. Returns a warning if that check fails in this process, and one for each
 * running master that refuses this user: a master may have been started in another environment.
 */
export async function findLocalUserWarnings(dataDir: string): Promise<readonly string[]> {
  const admit = createLocalUserFilter([], SILENT);
  if (admit === undefined) return [];
  const warnings = await Promise.all([checkOwnConnection(admit), ...listPlainUrls(dataDir).map(checkMaster)]);
  return warnings.filter((warning) => warning !== undefined);
}

function listPlainUrls(dataDir: string): readonly string[] {
  const file = readClusterFile(dataDir);
  if (file === undefined) return [];
  const liveNames = listLiveMasters(file).map(({ name }) => name);
  const liveMasters = file.spec.masters.filter(({ name }) => liveNames.includes(name));
  return liveMasters.flatMap(({ clientUrls }) => clientUrls.filter((url) => url.startsWith("http://")));
}

const checkOwnConnection = (admit: AdmitSocket): Promise<string | undefined> =>
  testOwnConnection(admit).then(
    (refusal) => refusal && `a store without TLS that is started here would refuse its own user: ${refusal}`,
    (error: unknown) => `cannot test a connection over loopback: ${String(error)}`,
  );

async function checkMaster(url: string): Promise<string | undefined> {
  try {
    const options = { agent: false, signal: AbortSignal.timeout(RESPONSE_MS_MAX) };
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      get(new URL("/version", url), options, resolve).on("error", reject),
    );
    const body = await text(response);
    return response.statusCode === FORBIDDEN ? `the store at ${url} refuses this user: ${body.trim()}` : undefined;
  } catch (error) {
    return `unknown whether the store at ${url} admits this user: ${String(error)}`;
  }
}
