import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { resolveUser, toOciConfig } from "../../../../src/node/containers/oci/index.ts";
import { decodeConfig } from "../../../../src/node/images/format/index.ts";
import { CONTAINER } from "../samples.ts";
import { PARTS } from "./parts.ts";

// What our runtime does with each field of an image's configuration: those of OCI's config.md, and Docker's own.

type Outcome =
  /** A container of the image runs in another way. */
  | { readonly kind: "seen"; readonly value: unknown }
  | { readonly kind: "refused"; readonly value: unknown; readonly why: string }
  /** Concerns more than the container's configuration: the test in `by` has it. */
  | { readonly kind: "tested"; readonly by: string }
  /** containerd and kubelets do nothing with it either. */
  | { readonly kind: "ignored"; readonly value: unknown; readonly why: string };
const seen = (value: unknown): Outcome => ({ kind: "seen", value });
const refused = (value: unknown, why: string): Outcome => ({ kind: "refused", value, why });
const tested = (by: string): Outcome => ({ kind: "tested", by });
const ignored = (value: unknown, why: string): Outcome => ({ kind: "ignored", value, why });

const RESERVED = "reserved by OCI; a pod's resources say it";
const TOLD = "tells people where the image is from";
const CHOSEN = "an index chooses by it; an image that was named itself is taken as it is";
const OUTCOMES: Readonly<Record<string, Outcome>> = {
  "config.User": seen("web"),
  "config.Env": seen(["A=b"]),
  "config.Entrypoint": seen(["/entry"]),
  "config.Cmd": seen(["/other"]),
  "config.WorkingDir": seen("/work"),
  "config.StopSignal": tested("test/node/containers/stop-signal.test.ts"),
  "config.Volumes": tested("test/node/containers/image-volumes.test.ts"),
  "config.ExposedPorts": ignored({ "80/tcp": {} }, "pods reach all ports of each other"),
  "config.Labels": ignored({ a: "b" }, "containers have the labels of their pod"),
  "config.ArgsEscaped": ignored(true, "concerns Windows alone"),
  "config.Memory": ignored(1, RESERVED),
  "config.MemorySwap": ignored(1, RESERVED),
  "config.CpuShares": ignored(1, RESERVED),
  "config.Healthcheck": ignored({ Test: ["CMD", "false"] }, "a pod has probes"),
  "config.OnBuild": ignored(["RUN x"], "for programs that build images"),
  "config.Shell": ignored(["/bin/bash", "-c"], "for programs that build images"),
  "config.Hostname": ignored("h", "a pod has its own"),
  "config.Domainname": ignored("d", "a pod has its own"),
  "config.Tty": ignored(true, "a pod says it"),
  "config.OpenStdin": ignored(true, "a pod says it"),
  "rootfs.type": refused("squashfs", 'rootfs.type: "squashfs" is not supported'),
  "rootfs.diff_ids": tested("test/node/images/unpack.test.ts"),
  architecture: ignored("arm64", CHOSEN),
  os: ignored("windows", CHOSEN),
  variant: ignored("v7", CHOSEN),
  "os.version": ignored("1", "concerns Windows alone"),
  "os.features": ignored(["x"], CHOSEN),
  created: ignored("2015-10-31T22:22:56Z", TOLD),
  author: ignored("a", TOLD),
  history: ignored([{ created_by: "x", empty_layer: true }], TOLD),
};

const PASSWD = "root:x:0:0::/:\nweb:x:101:102::/:\n";
/** A container of an image that has the field, as the runtime program gets it. */
function containerOf(path = "", value: unknown = undefined): string {
  const [part = "", name] = path.startsWith("config.") || path.startsWith("rootfs.") ? path.split(".") : [path];
  const own = name === undefined ? value : { [name]: value };
  const { config, ...others } = { architecture: "amd64", os: "linux", rootfs: {}, config: {}, [part]: own };
  const image = decodeConfig(Buffer.from(JSON.stringify({ ...others, config: { Cmd: ["/default"], ...(config as object) } })));
  const user = resolveUser(image.user, CONTAINER.security, { passwd: PASSWD, group: "" });
  return JSON.stringify(toOciConfig({ ...PARTS, image, user }));
}

test.each(Object.entries(OUTCOMES))("%s", (path, outcome) => {
  switch (outcome.kind) {
    case "seen":
      expect(containerOf(path, outcome.value)).not.toBe(containerOf());
      return;
    case "refused":
      expect(() => containerOf(path, outcome.value)).toThrow(outcome.why);
      return;
    case "tested":
      expect(readFileSync(outcome.by, "utf8")).toMatch(new RegExp(path.split(".")[1]?.replace("_", "_?") ?? path, "i"));
      return;
    case "ignored":
      expect(containerOf(path, outcome.value)).toBe(containerOf());
  }
});

test("what this program reads of a configuration is in the table", () => {
  const source = readFileSync("src/node/images/format/manifest.ts", "utf8");
  const names = [...source.matchAll(/(run|rootfs)\["(\w+)"\]/g)].map(([, part, name]) => `${part === "run" ? "config" : part}.${name}`);
  expect(names.length).toBeGreaterThan(8);
  expect(Object.keys(OUTCOMES)).toEqual(expect.arrayContaining(names));
});
