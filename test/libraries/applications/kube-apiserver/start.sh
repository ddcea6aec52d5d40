[ -e key.pem ] || openssl genrsa -out key.pem 2048
echo test-token,admin,1,system:masters >tokens.csv
# These writes stand for the server's users.
while sleep 1; do sh "$(dirname "$0")/check.sh" & done &
exec kube-apiserver --etcd-servers "$ETCD_ENDPOINTS" --cert-dir certs --token-auth-file tokens.csv \
  --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.0.0.0/24 \
  --service-account-key-file key.pem --service-account-signing-key-file key.pem --service-account-issuer https://localhost
