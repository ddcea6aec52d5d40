exec etcdctl --endpoints "$ETCD_ENDPOINTS" lock --ttl 5 job -- sh -c 'for _ in $(seq 45); do echo "$TRIMAST_REPLICA" >>work; sleep 1; done'
