# The destination keeps its data when the mirror is restarted.
etcd --data-dir destination 2>destination.log &
until etcdctl endpoint health 2>/dev/null; do sleep 1; done
etcdctl --endpoints "$ETCD_ENDPOINTS" make-mirror --prefix k/ --dest-prefix k/ 127.0.0.1:2379
