// What a script can observe of etcd, etcdctl and kube-apiserver besides their output. Each case is a bash script with the functions of
// prelude.sh, and prints the same with Trimast's programs and with the originals, unless it has `original`.

export interface ScriptCase {
  readonly name: string;
  readonly script: string;
  readonly prints: string;
  /** What the original prints instead. docs/store/scripts.md lists each of these differences. */
  readonly original?: string;
}

const GO_IGNORES = "USR1 USR2 ALRM VTALRM XCPU IO PWR PIPE WINCH";

/** These cases hold for both servers. `serve` starts one, and `ready` succeeds while it serves. */
const serverCases = (stopCode: number): readonly ScriptCase[] => [
  {
    name: "survives nohup's hangup and the signals that Go ignores, opens no debugger, and stops at SIGTERM",
    script: `serve nohup >log 2>&1; await ready
      for signal in HUP ${GO_IGNORES}; do kill -$signal $!; done
      ready && echo serves; kill $!; wait $!; echo $?; grep -c Debugger log`,
    prints: `serves ${stopCode} 0`,
  },
  {
    name: "dies of a hangup on a terminal",
    script: "INPUT=/dev/ptmx serve >log 2>&1; await ready; kill -HUP $!; wait $!; echo $?",
    prints: "129",
  },
  {
    name: "leaves a shared pipe blocking, also after SIGKILL",
    script: "{ serve; await ready; mode 2 >&3; kill -9 $!; wait $!; mode 2 >&3; } 3>&1 > >(cat >log) 2>&1",
    prints: "blocking blocking",
  },
  {
    name: "has a log pipe that is closed",
    script: "closed_pipe; serve 2>&4; await eval 'ready || ! kill -0 $!'; kill $!; wait $!; echo $?",
    prints: `${stopCode}`,
    original: "141",
  },
];

export const ETCD_CASES: readonly ScriptCase[] = [
  ...serverCases(143),
  {
    name: "ends its script at Ctrl-C",
    script: `set -m; (set +m; "\${server[@]}"; echo went on) 2>log & await ready; kill -INT -- -$!; trap : INT; wait $!; echo $?`,
    prints: "130",
  },
  {
    name: "without nohup or a terminal, gets a hangup",
    script: "serve 2>log; await ready; kill -HUP $!; stop_unless_ending; wait $!; echo $?",
    prints: "143",
    original: "129",
  },
  {
    name: "verifies its peers with the machine's CAs",
    script: `export SSL_CERT_FILE=$CA; a=https://127.0.0.1:$OWN_PORT b=https://127.0.0.1:$PEER_PORT
      for m in a b; do etcd --name $m --initial-cluster a=$a,b=$b --listen-peer-urls \${!m} --initial-advertise-peer-urls \${!m} \\
        --listen-client-urls unix://$m:0 --advertise-client-urls unix://$m:0 --peer-cert-file $CERT --peer-key-file $KEY 2>$m.log & done
      await etcdctl --endpoints unix://a:0 put a b; echo serves`,
    prints: "serves",
  },
  {
    name: "loses no log line to a slow reader",
    script: `full_pipe; serve 2>&4; await eval 'ready || blocked $!'; cat <&5 >log & await grep -q 'ready to serve' log
      grep -c 'starting an etcd server' log`,
    prints: "1",
  },
];

export const APISERVER_CASES: readonly ScriptCase[] = [
  ...serverCases(0),
  {
    name: "does not serve without its audit log",
    script: `echo '{"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}' >policy
      server+=(--audit-policy-file policy --audit-log-path -); closed_pipe; serve >&4 2>log
      await eval 'ready; ! kill -0 $!'; wait $!; echo $?`,
    prints: "141",
  },
  {
    name: "has a log pipe that is full",
    script: "full_pipe; serve 2>&4; await eval 'ready || blocked $!'; ready && echo serves || echo waits",
    prints: "serves",
    original: "waits",
  },
  {
    name: "finds the store at an endpoint without a host, and through the machine's CAs",
    script: `SERVERS=:$PORT, serve >log 2>&1; await ready; echo serves; kill -9 $!; wait $!
      SERVERS=HTTPS://127.0.0.1:$TLS_PORT SSL_CERT_FILE=$CA serve >log 2>&1; await ready; echo serves`,
    prints: "serves serves",
  },
];

const reaches = (endpoints: string): ScriptCase => ({
  name: `reaches ${endpoints}`,
  script: `etcdctl --endpoints="${endpoints}" get ready --print-value-only`,
  prints: "yes",
});

export const ETCDCTL_CASES: readonly ScriptCase[] = [
  {
    name: "watch survives nohup's hangup and the signals that Go ignores, and dies of SIGTERM",
    script: `nohup etcdctl $AT watch ready --rev 1 >out 2>&1 & await grep -q yes out
      for signal in HUP ${GO_IGNORES}; do kill -$signal $!; done
      etcdctl $AT put ready yes; await eval '[ $(grep -c yes out) -gt 1 ]'; kill $!; wait $!; echo $?; grep -c Debugger out`,
    prints: "OK 143 0",
  },
  {
    name: "a lock and its job survive nohup's hangup of their whole group",
    script: `mkfifo go; setsid nohup etcdctl $AT lock hangup -- sh -c 'echo >started; read x <go; exit 7' >out 2>&1 &
      await test -s started; kill -HUP -- -$!
      etcdctl $AT get hangup/ --prefix --keys-only | grep -c hangup; timeout 20 sh -c 'echo >go'; wait $!; echo $?`,
    prints: "1 7",
  },
  {
    name: "the job of a lock gets every variable, and no input",
    script: "echo input | env 'a.b=1' etcdctl $AT lock variables -- printenv a.b; echo input | etcdctl $AT lock variables cat",
    prints: "1",
  },
  {
    name: "a lock's missing command is an error without advice to install it",
    script: "etcdctl $AT lock missing -- nosuchprog 2>err; echo $?; grep -c nosuchprog err; grep -c apt-get err",
    prints: "1 1 0",
  },
  {
    name: "dies of a hangup on a terminal",
    script: "etcdctl $AT watch ready --rev 1 >out </dev/ptmx & await grep -q yes out; kill -HUP $!; wait $!; echo $?",
    prints: "129",
  },
  {
    name: "dies of SIGQUIT",
    script: "set -m; etcdctl $AT watch ready --rev 1 >out & await grep -q yes out; kill -QUIT $!; wait $!; echo $?",
    prints: "131",
    original: "2",
  },
  {
    name: "in the background, gets its script's Ctrl-C",
    script: "etcdctl $AT watch ready --rev 1 >out & await grep -q yes out; kill -INT $!; stop_unless_ending; wait $!; echo $?",
    prints: "130",
    original: "143",
  },
  {
    name: "leaves shared pipes blocking, also after SIGKILL",
    script: `{ etcdctl $AT watch -i <&0 & await grep -q yes out; mode 0 2 >&3; kill -9 $!; wait $!; mode 0 2 >&3
      } 3>&1 < <(echo watch ready --rev 1; sleep 60) > >(cat >out) 2>&1`,
    prints: "blocking blocking blocking blocking",
  },
  {
    // The test runner gives the script a socket as its standard error, as systemd does.
    name: "leaves a shared socket blocking",
    script: "test -S /dev/stderr && echo socket; etcdctl $AT watch ready --rev 1 >out & await grep -q yes out; mode 2",
    prints: "socket blocking",
  },
  {
    name: "leaves input that it does not need to the next command",
    script: "echo input | { etcdctl $AT put unread value; cat; }",
    prints: "OK input",
  },
  {
    name: "gives a slow reader all of its output",
    script: `head -c 1000000 /dev/zero | etcdctl $AT put large; full_pipe; etcdctl $AT get large --print-value-only >&4 & exec 4>&-
      sleep 1; tr -d x <&5 | wc -c; wait $!; echo $?`,
    prints: "OK 1000001 0",
  },
  {
    name: "keeps a lock while its reader is stalled",
    script: `full_pipe; etcdctl $AT lock stalled --ttl 3 >&4 & held() { etcdctl $AT get stalled/ --prefix --keys-only | grep -c stalled; }
      await held; sleep 5; held`,
    prints: "1",
  },
  {
    name: "dies of a closed pipe",
    script: "closed_pipe; etcdctl $AT get ready >&4; echo $?; etcdctl $AT watch ready --rev 1 >&4; echo $?",
    prints: "141 141",
  },
  { name: "writes to a full disk", script: "etcdctl $AT get ready >/dev/full; echo $?", prints: "1", original: "0" },
  { name: "needs no open standard stream", script: "etcdctl $AT put closed value <&- >&- 2>&-; echo $?", prints: "0" },
  {
    name: "trusts the machine's CAs, unless it has --cacert",
    script: `get() { etcdctl --endpoints HTTPS://127.0.0.1:$TLS_PORT "$@" get ready --print-value-only; }
      SSL_CERT_FILE=$CA get; SSL_CERT_DIR=/nowhere:$(dirname $CA) get --cert $CERT --key $KEY
      SSL_CERT_FILE=$CA get --cacert $OTHER_CERT $SOON; echo $?`,
    prints: "yes yes 1",
  },
  {
    name: "names an unknown CA, also with several endpoints",
    script: `u=https://127.0.0.1:$TLS_PORT; etcdctl --endpoints $u,$u/,https://localhost:$TLS_PORT --command-timeout 2s --dial-timeout 2s get ready 2>err
      echo $?; grep -q certificate err && echo named`,
    prints: "1 named",
  },
  {
    name: "refuses a key of another certificate",
    script:
      "etcdctl --endpoints https://127.0.0.1:$TLS_PORT --cert $OTHER_CERT --key $KEY get ready 2>err; echo $?; grep -c 'not match' err",
    prints: "128 1",
  },
  ...[":$PORT", "http://:$PORT", ",127.0.0.1:$PORT,", "a b,127.0.0.1:99999,127.0.0.1:$PORT", " LOCALHOST:0$PORT "].map(reaches),
  ...["HTTP://user@127.0.0.1:$PORT/path?query", "0.0.0.0:$PORT", "[127.0.0.1]:$PORT"].map(reaches),
  ...["unix:$SOCKET", "UNIX://$SOCKET", "unix://$PWD/$SOCKET"].map(reaches),
  {
    name: "names an endpoint that is malformed, and reports the others as they were typed",
    script: `etcdctl --endpoints 'a b' $SOON get ready 2>err; echo $?; grep -q 'a b' err && echo named
      for command in health hashkv; do etcdctl --endpoints ,:$PORT --command-timeout 2s endpoint $command >out; echo $?; grep -c ^:$PORT out; done`,
    prints: "1 named 1 1 1 1",
  },
  {
    name: "sends nothing to an endpoint whose scheme is misspelt",
    script: "etcdctl --endpoints htps://127.0.0.1:$PORT $SOON get ready >out 2>err || echo failed",
    prints: "failed",
  },
  {
    name: "gets an endpoint with a path but no scheme",
    script: "etcdctl --endpoints 127.0.0.1:$PORT/ --command-timeout 2s get ready >out; echo $?",
    prints: "0",
    original: "1",
  },
];
