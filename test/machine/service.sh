# A node as a service of systemd, as docs/nodes/joining.md writes it: pods outlive its restart.
set -eu
cd "$(mktemp -d)"
trimast up --ports auto --masters 1 --nodes 0 --detach
trap 'systemctl stop trimast-node; trimast down; trimast reset --yes' EXIT
export KUBECONFIG=$PWD/.trimast/kubeconfig
cat >/etc/systemd/system/trimast-node.service <<END
[Unit]
Description=Trimast node
After=network-online.target

[Service]
ExecStart=/usr/local/bin/trimast node --kubeconfig $KUBECONFIG --runtime containers --images /opt/images/busybox.tar --root-dir /var/lib/trimast
Restart=always
END
systemctl daemon-reload
systemctl start trimast-node
kubectl run web --image=busybox:latest --image-pull-policy=IfNotPresent -- sleep 100000
kubectl wait --for=condition=Ready pod/web --timeout=200s
idOf() { kubectl get pod web -o jsonpath='{.status.containerStatuses[0].containerID} {.status.containerStatuses[0].restartCount}'; }
before=$(idOf)
systemctl restart trimast-node
sleep 20
kubectl wait --for=condition=Ready pod/web --timeout=200s
[ "$before" = "$(idOf)" ] && echo "ok: the same container runs after a restart of the service"
kubectl delete pod web
