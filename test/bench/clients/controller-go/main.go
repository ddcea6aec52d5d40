// This controller reads each ConfigMap of a namespace from its cache. It prints the milliseconds until it has reconciled the given number.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	wanted, err := strconv.ParseInt(os.Args[3], 10, 64)
	check(err)
	config := &rest.Config{Host: os.Args[1], BearerToken: os.Getenv("TOKEN"), TLSClientConfig: rest.TLSClientConfig{Insecure: true}}
	began := time.Now()
	manager, err := ctrl.NewManager(config, ctrl.Options{
		Cache:   cache.Options{DefaultNamespaces: map[string]cache.Config{os.Args[2]: {}}},
		Metrics: metrics.Options{BindAddress: "0"},
	})
	check(err)
	var count atomic.Int64
	read := reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
		check(manager.GetClient().Get(ctx, request.NamespacedName, &core.ConfigMap{}))
		if count.Add(1) == wanted {
			fmt.Println(time.Since(began).Seconds() * 1000)
			os.Exit(0)
		}
		return ctrl.Result{}, nil
	})
	builder := ctrl.NewControllerManagedBy(manager).For(&core.ConfigMap{})
	check(builder.WithOptions(controller.Options{MaxConcurrentReconciles: 8}).Complete(read))
	check(manager.Start(context.Background()))
}
