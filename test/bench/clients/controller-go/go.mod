module watcher

go 1.27

require sigs.k8s.io/controller-runtime v0.25.3
