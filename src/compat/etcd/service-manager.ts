import { accessSync, constants, writeSync } from "node:fs";
import { delimiter, join } from "node:path";
import { startChild } from "../../lib/host/programs/index.ts";

/** What systemd is told of a service of `Type=notify`, and podman of a container: `READY=1`, `STOPPING=1`, `WATCHDOG=1`. */
export type TellServiceManager = (state: "READY=1" | "STOPPING=1" | "WATCHDOG=1") => void;

type Environment = NodeJS.ProcessEnv;
/** Set for the second start: the open socket. */
const SOCKET_FD = "TRIMAST_NOTIFY_FD";

/**
 * Undefined if no service manager waits for them. The states go to a Unix datagram socket, which Node cannot open, and systemd believes the service's main process
 * alone unless the unit has `NotifyAccess=all`. So this process makes room for Perl or Python, which open the socket and start Node again in the
 * same process. Without either of them it runs `systemd-notify`, which systemd believes if the service is root's.
 */
export function serviceManager(env: Environment = process.env): TellServiceManager | undefined {
  const socket = env["NOTIFY_SOCKET"];
  if (!socket) return undefined;
  const fd = Number(env[SOCKET_FD] ?? Number.NaN);
  if (!Number.isSafeInteger(fd)) restartWithSocket(env);
  delete env[SOCKET_FD];
  // Programs that this one starts are not the service.
  delete env["NOTIFY_SOCKET"];
  return Number.isSafeInteger(fd) ? (state) => writeState(fd, state) : (state) => runNotify(socket, state);
}

function writeState(fd: number, state: string): void {
  try {
    writeSync(fd, state);
  } catch {
    // It does not read, or is gone: it decides about the service by itself.
  }
}

function runNotify(socket: string, state: string): void {
  // Where the program is missing, the manager waits in vain and says so.
  startChild("systemd-notify", [state], { env: { ...process.env, NOTIFY_SOCKET: socket }, stdio: "ignore" }).unref();
}

const PERL = `use Socket;use Fcntl;$^F=255;$p=$ENV{NOTIFY_SOCKET};$p=~s/^@/\\0/;
socket(S,AF_UNIX,SOCK_DGRAM,0)&&connect(S,pack_sockaddr_un($p))&&fcntl(S,F_SETFL,O_NONBLOCK);
$ENV{${SOCKET_FD}}=fileno(S);exec{$ARGV[0]}@ARGV;`;
const PYTHON = `import os,socket,sys
p=os.environ["NOTIFY_SOCKET"];s=socket.socket(socket.AF_UNIX,socket.SOCK_DGRAM)
s.connect("\\0"+p[1:] if p[0]=="@" else p);s.setblocking(False);s.set_inheritable(True)
os.environ["${SOCKET_FD}"]=str(s.fileno());os.execv(sys.argv[1],sys.argv[1:])`;
const OPENERS = [
  { program: "perl", args: ["-e", PERL] },
  { program: "python3", args: ["-c", PYTHON] },
  // For systems that have neither of these on the path.
  { program: "/usr/libexec/platform-python", args: ["-c", PYTHON] },
] as const;

/** Returns only where it cannot be done. */
function restartWithSocket(env: Environment): void {
  for (const { program, args } of OPENERS) {
    const file = pathOf(program, env);
    if (file === undefined) continue;
    // Node warns that this call of its own may change.
    process.removeAllListeners("warning");
    process.execve?.(file, [program, ...args, process.execPath, ...process.execArgv, ...process.argv.slice(1)], env);
  }
}

function pathOf(program: string, env: Environment): string | undefined {
  const places = program.startsWith("/") ? [program] : (env["PATH"] ?? "").split(delimiter).map((folder) => join(folder, program));
  return places.find((file) => {
    try {
      accessSync(file, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

/** Half the time after which systemd takes the service for hung; undefined where it does not watch this process. */
export function watchdogMs(env: Environment = process.env): number | undefined {
  const microseconds = Number(env["WATCHDOG_USEC"]);
  const isMine = env["WATCHDOG_PID"] === undefined || env["WATCHDOG_PID"] === String(process.pid);
  return isMine && microseconds > 0 ? microseconds / 2_000 : undefined;
}
