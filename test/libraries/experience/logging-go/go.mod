module logging

go 1.27

require (
	go.etcd.io/etcd/client/v3 v3.7.5
	k8s.io/client-go v0.38.0
)
