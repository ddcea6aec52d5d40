import { configuredProxy, type Environment } from "../../lib/host/proxy/index.ts";

/** Version managers and snap install Node.js in a versioned directory, which an update removes. */
const VERSIONED_FOLDER = /\/(\.nvm|\.?fnm|\.volta|\.asdf|mise|\.nodenv|snap|Cellar)\//;

/**
 * Returns warnings about ways in which the systemd service's environment will differ from the shell that ran `trimast
 * init` or `join`.
 */
export function unitWarnings(nodeJsPath: string, environment: Environment): readonly string[] {
  const hasProxy = (["http", "https"] as const).some((protocol) => configuredProxy(protocol, environment) !== undefined);
  return [
    VERSIONED_FOLDER.test(nodeJsPath) &&
      `the service starts ${nodeJsPath}, and fails once that version is removed   fix: install Node.js for the whole system, and repeat the command with it`,
    hasProxy &&
      "the service does not inherit this shell's proxy, so it pulls images directly   fix: systemctl edit trimast, with Environment=HTTPS_PROXY=URL",
  ].filter((warning) => warning !== false);
}
