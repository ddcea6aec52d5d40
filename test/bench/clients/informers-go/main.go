// This client starts one informer with client-go's defaults. It prints the milliseconds until its cache is filled, and the objects in it.
package main

import (
	"fmt"
	"os"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	core "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
)

func informerOf(config *rest.Config, namespace, resource string) cache.SharedIndexInformer {
	switch resource {
	case "configmaps":
		return core.NewConfigMapInformer(kubernetes.NewForConfigOrDie(config), namespace, 0, nil)
	case "pods":
		return core.NewPodInformer(kubernetes.NewForConfigOrDie(config), namespace, 0, nil)
	}
	custom, _ := schema.ParseResourceArg(resource)
	return dynamicinformer.NewFilteredDynamicInformer(dynamic.NewForConfigOrDie(config), *custom, namespace, 0, nil, nil).Informer()
}

func main() {
	config := &rest.Config{Host: os.Args[1], BearerToken: os.Getenv("TOKEN"), TLSClientConfig: rest.TLSClientConfig{Insecure: true}}
	informer := informerOf(config, os.Args[2], os.Args[3])
	began := time.Now()
	go informer.Run(wait.NeverStop)
	// WaitForCacheSync looks only every 100 ms.
	for !informer.HasSynced() {
		time.Sleep(time.Millisecond)
	}
	fmt.Println(time.Since(began).Seconds()*1000, len(informer.GetStore().ListKeys()))
}
