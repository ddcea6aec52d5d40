# The server stores a write within five seconds.
curl -fsS -m 5 -o /dev/null --cacert certs/apiserver.crt -H 'Authorization: Bearer test-token' \
  --json '{"metadata":{"generateName":"check-"}}' https://127.0.0.1:6443/api/v1/namespaces/default/configmaps
