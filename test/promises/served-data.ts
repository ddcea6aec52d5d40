// A cluster that encrypts its secrets and serves an image, and a recording of it.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "../kit/until.ts";
import { makeImage } from "../node/images/image.ts";
import { sha256 } from "../node/images/tar.ts";
import { askApi, sendApi } from "./api.ts";
import { configuration } from "./configuration.ts";

/** Beside the configuration that names it. */
export const ENCRYPTION_FILE = "enc.yaml";
export const ENCRYPTION = {
  ...{ apiVersion: "apiserver.config.k8s.io/v1", kind: "EncryptionConfiguration" },
  resources: [
    { resources: ["secrets"], providers: [{ aescbc: { keys: [{ name: "kept", secret: Buffer.alloc(32, "kept").toString("base64") }] } }] },
  ],
};
export const SECRETS = "/api/v1/namespaces/default/secrets";
export const KEPT_SECRET = { metadata: { name: "kept" }, data: { word: "b3Blbg==" } };
/** These are the bytes that were recorded. Another build of zlib compresses the same layer differently. */
const KEPT_LAYER = Buffer.from(
  "H4sIAAAAAAAAA8tOLShhoDEwMDAwMDMxAdMGBgbotIGBoQGDoYmpkYm5uYEJSNzQwNDIhEHBgNYOA4HS4pLEIgYDiu1C99wQAYkKOYmVqUVcA+2OUTAKRsEoGAX0BQC2GzP8AAgAAA==",
  "base64",
);
export const KEPT_IMAGE = makeImage({ layers: [[{ path: "kept", text: "a layer\n" }]], compress: () => KEPT_LAYER });

/** The masters' registry gets an image: `team/kept:1`. */
async function pushImage(dataDir: string): Promise<void> {
  const send = async (path: string, method: string, type: string, body: Uint8Array): Promise<void> => {
    const answer = await sendApi(dataDir, `/v2/team/kept/${path}`, { method, type, body });
    if (answer.status !== 201) throw new Error(`${path}: ${answer.status} ${answer.text}`);
  };
  for (const blob of [KEPT_IMAGE.config, ...KEPT_IMAGE.layers])
    await send(`blobs/uploads/?digest=${sha256(blob)}`, "POST", "application/octet-stream", blob);
  await send("manifests/1", "PUT", "application/vnd.oci.image.manifest.v1+json", KEPT_IMAGE.manifest);
}

export const servedConfiguration = (): string => configuration("served", 1, `encryptionConfig: ${ENCRYPTION_FILE}`);

/** Writes the data directory `served` and the file `recording.gz`. `run`: a line of the release, where DIR is the directory. */
export async function writeServed(run: (line: string) => Promise<void>, directory: string): Promise<void> {
  const dataDir = join(directory, "served");
  writeFileSync(join(directory, "served.yaml"), servedConfiguration());
  writeFileSync(join(directory, ENCRYPTION_FILE), JSON.stringify(ENCRYPTION));
  await run("up --detach --data-dir DIR/served --config DIR/served.yaml --nodes 0");
  await until("the API takes a secret", async () => (await askApi(dataDir, SECRETS, KEPT_SECRET)).status === 201);
  await pushImage(dataDir);
  await run("record DIR/recording.gz --for 2s --data-dir DIR/served");
  await run("down --data-dir DIR/served");
}
