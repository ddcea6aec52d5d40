import { dirname, resolve } from "node:path";
import {
  type ApiServerIdentity,
  type FileAuthorizer,
  FollowedFile,
  type ManifestDirectory,
  parseAuthentication,
  parseAuthorization,
  parseEncryption,
  type RunningApiServer,
} from "../../../control-plane/apiserver/index.ts";
import { readKubeconfig } from "../../../kube/client/index.ts";
import type { Host, Soon } from "../../../lib/host/index.ts";
import { readText } from "../../../lib/host/text/index.ts";

/** What a file says, and how it is read again. */
interface SettingsIn<T> {
  readonly path: string;
  readonly text: string;
  readonly value: T;
  readonly parse: (text: string, path: string) => T;
}
function settingsIn<T>(path: string | undefined, parse: SettingsIn<T>["parse"]): SettingsIn<T> | undefined {
  if (path === undefined) return undefined;
  const text = readText(path);
  return { path, text, value: parse(text, path), parse };
}

/** Kubeconfigs are named relative to the configuration. */
const authorizersIn = (text: string, file: string): readonly FileAuthorizer[] =>
  parseAuthorization(text, file).map((one) =>
    one.kind === "Webhook" ? { ...one, at: readKubeconfig(resolve(dirname(file), one.kubeconfig)) } : one,
  );

type Kind = keyof RunningApiServer["use"];
export type Files = { readonly [K in Kind]: SettingsIn<Parameters<RunningApiServer["use"][K]>[0]> | undefined };
/** The files with settings of the API that a cluster names. Throws if one is wrong. */
export const readFiles = (paths: { readonly [K in Kind]: string | undefined }): Files => ({
  authentication: settingsIn(paths.authentication, parseAuthentication),
  authorization: settingsIn(paths.authorization, authorizersIn),
  encryption: settingsIn(paths.encryption, parseEncryption),
});

interface Following {
  readonly api: RunningApiServer;
  readonly identity: ApiServerIdentity;
  readonly host: Pick<Host, "clock" | "log">;
  readonly followsEncryption: boolean;
}
/** Gives the API what its files say when they change. */
export function followFiles(files: Files, { api, identity, host, followsEncryption }: Following): readonly FollowedFile[] {
  const follow = <T>(kind: Kind, file: SettingsIn<T> | undefined, use: (value: T) => Soon<void>): readonly FollowedFile[] => {
    if (file === undefined) return [];
    const { path, text, parse } = file;
    const read = (): string => readText(path);
    return [new FollowedFile({ ...host, kind, path, text, read, identity, use: (changed) => use(parse(changed, path)) })];
  };
  const others = [
    ...follow("authentication", files.authentication, api.use.authentication),
    ...follow("authorization", files.authorization, api.use.authorization),
  ];
  const encryption = follow("encryption", files.encryption, api.use.encryption);
  for (const file of followsEncryption ? [...others, ...encryption] : others) file.start();
  api.measure(() => [...others, ...encryption].flatMap((file) => file.families()));
  return [...others, ...encryption];
}

/** Gives admission the new contents of its folders of static manifests when they change. */
export function followManifests(
  directories: readonly ManifestDirectory[],
  { api, identity, host }: Omit<Following, "followsEncryption">,
): readonly FollowedFile[] {
  const followed = directories.map((directory) => {
    const { plugin, path, contents: text } = directory;
    const access = { read: () => directory.read(), use: (contents: string) => directory.use(contents) };
    return new FollowedFile({ ...host, ...access, kind: "manifest_admission", labels: { plugin }, path, text, identity });
  });
  for (const file of followed) file.start();
  // A metric must appear only once on the page, with the samples of all plugins.
  api.measure(() =>
    [
      ...Map.groupBy(
        followed.flatMap((file) => file.families()),
        ({ name }) => name,
      ).values(),
    ].map((families) => families.reduce((merged, { lines }) => ({ ...merged, lines: [...merged.lines, ...lines] }))),
  );
  return followed;
}
