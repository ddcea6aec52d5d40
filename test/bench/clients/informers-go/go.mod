module watcher

go 1.26

require k8s.io/client-go v0.37.4
