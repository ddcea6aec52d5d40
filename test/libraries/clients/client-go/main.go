// This client runs a Reflector, the part of every informer that lists and watches. Its store records what it is given.
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/util/wait"
	typed "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

type recorder int

func (watcher recorder) record(kind string, object any) error {
	configMap := object.(*core.ConfigMap)
	_, err := fmt.Println(watcher, time.Now().UnixMilli(), kind, configMap.ResourceVersion, configMap.Name)
	return err
}

func (watcher recorder) Add(object any) error    { return watcher.record("put", object) }
func (watcher recorder) Update(object any) error { return watcher.record("put", object) }
func (watcher recorder) Delete(object any) error { return watcher.record("delete", object) }
func (watcher recorder) Resync() error           { return nil }

func (watcher recorder) Replace(_ []any, version string) error {
	_, err := fmt.Println(watcher, time.Now().UnixMilli(), "list", version)
	return err
}

func main() {
	for watcher, argument := range os.Args[1:] {
		namespace, server, _ := strings.Cut(argument, "=")
		config, err := clientcmd.BuildConfigFromFlags(server, os.Getenv("KUBECONFIG"))
		if err != nil {
			log.Fatal(err)
		}
		source := cache.NewListWatchFromClient(typed.NewForConfigOrDie(config).RESTClient(), "configmaps", namespace, fields.Everything())
		go cache.NewReflector(source, &core.ConfigMap{}, recorder(watcher), 0).Run(wait.NeverStop)
	}
	io.Copy(io.Discard, os.Stdin)
}
