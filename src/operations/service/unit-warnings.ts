import { configuredProxy, type Variables } from "../../lib/host/proxy/index.js";

/** Version managers and snap keep each Node.js in a folder that an update or an uninstall removes. */
const VERSIONED_FOLDER = /\/(\.nvm|\.?fnm|\.volta|\.asdf|mise|\.nodenv|snap|Cellar)\//;

/**
 * Returns warnings about things that the systemd service will lack, compared with the shell in which `trimast init` or
 * `join` ran.
 */
export function unitWarnings(nodeJsPath: string, environment: Variables): readonly string[] {
  const hasProxy = (["http", "https"] as const).some((protocol) => configuredProxy(protocol, environment) !== undefined);
  return [
    VERSIONED_FOLDER.test(nodeJsPath) &&
      `the service starts ${nodeJsPath}, and fails once that version is removed   fix: install Node.js for the whole system, and repeat the command with it`,
    hasProxy &&
      "the service does not inherit this shell's proxy, so it pulls images directly   fix: systemctl edit trimast, with Environment=HTTPS_PROXY=URL",
  ].filter((warning) => warning !== false);
}
