import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import {
  type Admission,
  Auditor,
  type AuditWebhook,
  type ConfiguredAuthorizer,
  PLUGIN_NAMES,
  parsePolicy,
} from "../../control-plane/apiserver/index.ts";
import { readKubeconfig } from "../../kube/client/index.ts";
import type { Host } from "../../lib/host/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import { readAdmissionConfig } from "../../master/process/api/index.ts";
import { FLAGS, FlagError, type FlagName, type Flags } from "../apiserver-flags/index.ts";
import { readChoice, readFileFlag, readNumberInRange, withFlagErrorContext } from "./values.ts";

// Converts the authorization, admission and audit flags of `trimast kube-apiserver`, which are those of kube-apiserver,
// into the API server's options. Each function throws FlagError for an invalid flag or file.

const AUTHORIZER_FLAGS = (Object.keys(FLAGS) as FlagName[]).filter(
  (name) => name === "authorization-mode" || name.startsWith("authorization-webhook-"),
);
/** This is Kubernetes' limit for an authorization webhook. */
const WEBHOOK_TIMEOUT_MS = 30_000;

/** Returns the authorizers in their order. `fromConfigFile` lists those of the --authorization-config file, if it was given. */
export function buildAuthorizers(
  flags: Flags,
  fromConfigFile: readonly ConfiguredAuthorizer[] | undefined,
): readonly ConfiguredAuthorizer[] {
  if (fromConfigFile !== undefined) {
    const conflictingFlag = AUTHORIZER_FLAGS.find((name) => flags.has(name));
    if (conflictingFlag !== undefined) throw new FlagError(`--authorization-config and --${conflictingFlag} are mutually exclusive`);
    return fromConfigFile;
  }
  const modes = flags.list("authorization-mode");
  if (modes.length === 0 || new Set(modes).size < modes.length)
    throw new FlagError("--authorization-mode: name at least one mode, and each only once");
  if (modes.includes("Webhook") !== (flags.text("authorization-webhook-config-file") !== ""))
    throw new FlagError("--authorization-mode=Webhook and --authorization-webhook-config-file must be specified together");
  return modes.map((kind) => {
    if (kind === "Webhook") return buildWebhookAuthorizer(flags);
    if (kind === "AlwaysAllow" || kind === "AlwaysDeny" || kind === "Node" || kind === "RBAC") return { kind };
    throw new FlagError(`--authorization-mode=${kind} is not supported: must be one of AlwaysAllow, AlwaysDeny, Node, RBAC, Webhook`);
  });
}

function buildWebhookAuthorizer(flags: Flags): ConfiguredAuthorizer {
  const kubeconfig = flags.text("authorization-webhook-config-file");
  const connection = withFlagErrorContext("authorization-webhook-config-file", () => readKubeconfig(kubeconfig));
  return {
    kind: "Webhook",
    name: "default",
    kubeconfig,
    at: connection,
    reviewVersion: readChoice(flags, "authorization-webhook-version", ["v1", "v1beta1"]),
    timeoutMs: WEBHOOK_TIMEOUT_MS,
    allowedMs: flags.number("authorization-webhook-cache-authorized-ttl"),
    refusedMs: flags.number("authorization-webhook-cache-unauthorized-ttl"),
    // This is `failurePolicy: NoOpinion`: if the webhook fails, the next authorizer decides.
    deniesWithoutAnswer: false,
    conditions: [],
  };
}

function readPluginNames(flags: Flags, name: FlagName): readonly string[] {
  const unknown = flags.list(name).find((plugin) => !PLUGIN_NAMES.includes(plugin));
  if (unknown !== undefined) throw new FlagError(`--${name}: plugin "${unknown}" is unknown; must be one of ${PLUGIN_NAMES.join(", ")}`);
  return flags.list(name);
}

function resolvePlugins(flags: Flags): { readonly enabled: readonly string[]; readonly disabled: readonly string[] } {
  const [enabled, disabled] = [readPluginNames(flags, "enable-admission-plugins"), readPluginNames(flags, "disable-admission-plugins")];
  if (flags.has("admission-control")) {
    if (enabled.length + disabled.length > 0)
      throw new FlagError("--admission-control and --enable-admission-plugins or --disable-admission-plugins are mutually exclusive");
    const only = readPluginNames(flags, "admission-control");
    return { enabled: only, disabled: PLUGIN_NAMES.filter((name) => !only.includes(name)) };
  }
  const conflictingPlugin = enabled.find((name) => disabled.includes(name));
  if (conflictingPlugin !== undefined)
    throw new FlagError(`--enable-admission-plugins and --disable-admission-plugins both name ${conflictingPlugin}`);
  // Trimast's clusters enable NodeRestriction by default, as kubeadm's do, but kube-apiserver does not.
  return { enabled, disabled: enabled.includes("NodeRestriction") ? disabled : [...disabled, "NodeRestriction"] };
}

export function buildAdmission(flags: Flags): Admission {
  const config = flags.text("admission-control-config-file");
  const { enabled, disabled } = resolvePlugins(flags);
  const admission = withFlagErrorContext("admission-control-config-file", () =>
    readAdmissionConfig({
      enableAdmissionPlugins: enabled,
      disableAdmissionPlugins: disabled,
      ...(config === "" ? {} : { admissionConfig: config }),
    }),
  );
  const tolerationSeconds = {
    "not-ready": flags.number("default-not-ready-toleration-seconds"),
    unreachable: flags.number("default-unreachable-toleration-seconds"),
  };
  return { ...admission, settings: { ...admission.settings, tolerationSeconds, refusesPrivileged: !flags.isOn("allow-privileged") } };
}

/** --audit-log-maxbackup=0 means no limit, but each rotation tries to rename every possible backup, so this limit applies instead. */
const OLD_FILES_MAX = 10_000;
const MEGABYTE = 1024 * 1024;

/** Returns undefined unless there is both a policy and a destination for events, as in Kubernetes. */
export function buildAuditor(flags: Flags, host: Pick<Host, "clock" | "log" | "random">): Auditor | undefined {
  const policy = readFileFlag(flags, "audit-policy-file", (path) => parsePolicy(readText(path), path));
  const webhook = readFileFlag(flags, "audit-webhook-config-file", (path) => buildAuditWebhook(flags, path));
  const hasDestination = webhook !== undefined || flags.text("audit-log-path") !== "";
  const hasPolicy = policy !== undefined;
  if (hasPolicy !== hasDestination)
    host.log.warn("no audit events are recorded: that needs --audit-policy-file, and --audit-log-path or --audit-webhook-config-file");
  if (!hasPolicy || !hasDestination) return undefined;

  const rotation = {
    bytesMax: readNumberInRange(flags, "audit-log-maxsize", 0) * MEGABYTE || Number.POSITIVE_INFINITY,
    oldFilesMax: readNumberInRange(flags, "audit-log-maxbackup", 0, OLD_FILES_MAX) || OLD_FILES_MAX,
  };
  const file = readFileFlag(flags, "audit-log-path", (path) => {
    if (path === "-" || path === "/dev/stdout") return (line: string) => void process.stdout.write(line);
    // Create the file now, so that an unwritable log fails startup instead of losing every event.
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, "", { flag: "a", mode: 0o600 });
    return path;
  });
  return new Auditor({ ...host, policy, file, rotation, webhook });
}

function buildAuditWebhook(flags: Flags, path: string): AuditWebhook {
  const backoffFlag = flags.has("audit-webhook-batch-initial-backoff")
    ? "audit-webhook-batch-initial-backoff"
    : "audit-webhook-initial-backoff";
  const rate = () => ({
    perSecond: readNumberInRange(flags, "audit-webhook-batch-throttle-qps", Number.MIN_VALUE),
    burst: readNumberInRange(flags, "audit-webhook-batch-throttle-burst", 1),
  });
  return {
    at: readKubeconfig(path),
    mode: readChoice(flags, "audit-webhook-mode", ["batch", "blocking", "blocking-strict"]),
    backoffMs: readNumberInRange(flags, backoffFlag, 0),
    batches: {
      bufferSize: readNumberInRange(flags, "audit-webhook-batch-buffer-size", 1),
      sizeMax: readNumberInRange(flags, "audit-webhook-batch-max-size", 1),
      waitMs: readNumberInRange(flags, "audit-webhook-batch-max-wait", 0),
      rate: flags.isOn("audit-webhook-batch-throttle-enable") ? rate() : undefined,
    },
  };
}
