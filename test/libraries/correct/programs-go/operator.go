package main

import (
	"context"
	"fmt"
	"os"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// The leader runs an informer, and creates a Secret for each ConfigMap. One that loses its Lease stops both, and becomes a standby.
func operate(number int) {
	config := must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")))
	config.UserAgent = fmt.Sprint(name, "-", number)
	client := must(kubernetes.NewForConfig(config))
	reconcile := func(ctx context.Context) {
		create := func(object any) {
			attempt, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			secret := &core.Secret{ObjectMeta: meta.ObjectMeta{Name: object.(*core.ConfigMap).Name}}
			if _, err := client.CoreV1().Secrets(scope).Create(attempt, secret, meta.CreateOptions{}); err == nil {
				progress()
			}
		}
		_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
			ListerWatcher: cache.NewListWatchFromClient(client.CoreV1().RESTClient(), "configmaps", scope, fields.Everything()),
			ObjectType:    &core.ConfigMap{},
			Handler:       cache.ResourceEventHandlerFuncs{AddFunc: create},
		})
		informer.RunWithContext(ctx)
	}
	for ; ; time.Sleep(pause) {
		leaderelection.RunOrDie(context.Background(), leaderelection.LeaderElectionConfig{
			Lock: &resourcelock.LeaseLock{
				LeaseMeta:  meta.ObjectMeta{Name: name, Namespace: scope},
				Client:     client.CoordinationV1(),
				LockConfig: resourcelock.ResourceLockConfig{Identity: config.UserAgent},
			},
			LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second,
			Callbacks: leaderelection.LeaderCallbacks{OnStartedLeading: reconcile, OnStoppedLeading: func() {}},
		})
	}
}
