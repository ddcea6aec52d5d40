# The functions and variables of the scripts in cases.ts. PORT, TLS_PORT and SOCKET lead to a store that all cases share.
AT=--endpoints=127.0.0.1:$PORT
SOON="--command-timeout 500ms --dial-timeout 500ms"
ulimit -c 0
trap 'kill -9 $(jobs -p) 2>/dev/null' EXIT

await() {
  local end=$((SECONDS + 60))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { echo "never: $*"; exit 1; }
    sleep 0.1
  done
}

# A SIGTERM that came directly after another signal could overtake it, so this first gives that signal time to end the last job.
stop_unless_ending() {
  local end=$((SECONDS + 5))
  while [ $SECONDS -lt $end ]; do
    kill -0 $! 2>/dev/null || return 0
    sleep 0.1
  done
  kill $!
}

# Prints whether each of these descriptors of the shell is blocking.
mode() {
  local fd shell=$BASHPID
  for fd in "$@"; do
    (($(awk '/^flags/ { print $2 }' /proc/$shell/fdinfo/$fd) & 04000)) && echo non-blocking || echo blocking
  done
}

# These open a pipe as descriptor 4. The reader of the full one is descriptor 5.
open_pipe() { mkfifo pipe; exec 7<>pipe 4>pipe 5<pipe 7>&-; }
closed_pipe() { open_pipe; exec 5<&-; }
full_pipe() { open_pipe; tr '\0' x </dev/zero | dd of=pipe bs=4096 iflag=fullblock oflag=nonblock 2>/dev/null; }
blocked() { grep -q pipe_write /proc/$1/task/*/wchan; }

own=http://127.0.0.1:$OWN_PORT
peer=http://127.0.0.1:$PEER_PORT
if [ "$SERVER" = etcd ]; then
  server=(etcd --listen-client-urls $own --advertise-client-urls $own
    --listen-peer-urls $peer --initial-advertise-peer-urls $peer --initial-cluster default=$peer)
  ready() { curl -sf -m 2 -o /dev/null $own/health; }
else
  echo token,admin,1,system:masters >tokens
  server=(kube-apiserver --bind-address 127.0.0.1 --secure-port $OWN_PORT --cert-dir certs --token-auth-file tokens
    --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.0.0.0/24
    --service-account-issuer https://issuer --service-account-key-file $CERT --service-account-signing-key-file $KEY)
  ready() { curl -sfk -m 2 -o /dev/null -H 'Authorization: Bearer token' https://127.0.0.1:$OWN_PORT/readyz; }
fi

# Starts the server in the background. The arguments stand before its command.
serve() {
  local store=()
  [ "$SERVER" = etcd ] || store=(--etcd-servers "${SERVERS:-http://127.0.0.1:$PORT}")
  "$@" "${server[@]}" "${store[@]}" <"${INPUT:-/dev/null}" &
}
