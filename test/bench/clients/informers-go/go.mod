module watcher

go 1.27

require k8s.io/client-go v0.38.0
