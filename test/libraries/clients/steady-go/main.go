// This client writes, reads and watches steadily until its input closes, and then prints what it went through as JSON.
// It repeats no call itself, so every error that a library returns is counted.
//
//	steady store URL,URL,... [CA CERTIFICATE KEY]
//	steady api KUBECONFIG
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	etcd "go.etcd.io/etcd/client/v3"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	typed "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	resuming "k8s.io/client-go/tools/watch"
)

const (
	writers     = 8
	pause       = 5 * time.Millisecond
	callTimeout = 30 * time.Second
	runTimeMax  = 2 * time.Hour
)

type report struct {
	Calls       int            `json:"calls"`
	Errors      map[string]int `json:"errors"`
	LongestMs   int64          `json:"longestMs"`
	Events      int            `json:"events"`
	StoredTwice int            `json:"storedTwice"`
	LostEvents  int            `json:"lostEvents"`
}

var (
	objectName   = regexp.MustCompile(`steady-[\d-]+`)
	mutex        sync.Mutex
	result       = report{Errors: map[string]int{}}
	acknowledged []string
	seen         = map[string]int{}
)

func locked(change func()) {
	mutex.Lock()
	defer mutex.Unlock()
	change()
}

// Makes one call. If it is a write, `mark` is the unique value that its event must carry.
func call(mark string, run func(context.Context) error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	began := time.Now()
	err := run(ctx)
	locked(func() {
		result.Calls++
		result.LongestMs = max(result.LongestMs, time.Since(began).Milliseconds())
		if err != nil {
			result.Errors[objectName.ReplaceAllString(err.Error(), "NAME")]++
		} else if mark != "" {
			acknowledged = append(acknowledged, mark)
		}
	})
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func useStore(endpoints string) func(writer int, mark string) {
	config := etcd.Config{Endpoints: strings.Split(endpoints, ",")}
	if files := os.Args[3:]; len(files) > 0 {
		config.TLS = must(transport.TLSInfo{TrustedCAFile: files[0], CertFile: files[1], KeyFile: files[2]}.ClientConfig())
	}
	client := must(etcd.New(config))
	now := must(client.Get(context.Background(), "steady/")).Header.Revision
	go func() {
		for response := range client.Watch(context.Background(), "steady/", etcd.WithPrefix(), etcd.WithRev(now+1)) {
			for _, event := range response.Events {
				locked(func() { seen[string(event.Kv.Value)]++ })
			}
		}
		locked(func() { result.Errors["the watch ended"]++ })
	}()
	return func(writer int, mark string) {
		key := fmt.Sprint("steady/", writer)
		call(mark, func(ctx context.Context) error { _, err := client.Put(ctx, key, mark); return err })
		call("", func(ctx context.Context) error { _, err := client.Get(ctx, key); return err })
	}
}

func useApi(kubeconfig string) func(writer int, mark string) {
	config := must(clientcmd.BuildConfigFromFlags("", kubeconfig))
	// At the default of five requests a second, a stop would hardly ever meet one.
	config.QPS = -1
	configMaps := typed.NewForConfigOrDie(config).ConfigMaps("default")
	now := must(configMaps.List(context.Background(), meta.ListOptions{})).ResourceVersion
	events := must(resuming.NewRetryWatcherWithContext(context.Background(), now, &cache.ListWatch{WatchFuncWithContext: configMaps.Watch}))
	go func() {
		for event := range events.ResultChan() {
			if object, ok := event.Object.(*core.ConfigMap); ok && event.Type == watch.Added {
				locked(func() { seen[object.Name]++ })
			}
		}
		locked(func() { result.Errors["the watch ended"]++ })
	}()
	// If the library sent one of these twice, the second would fail.
	return func(_ int, mark string) {
		object := &core.ConfigMap{ObjectMeta: meta.ObjectMeta{Name: mark}}
		call(mark, func(ctx context.Context) error { _, err := configMaps.Create(ctx, object, meta.CreateOptions{}); return err })
		call("", func(ctx context.Context) error { return configMaps.Delete(ctx, mark, meta.DeleteOptions{}) })
	}
}

func countEvents() (lost int) {
	locked(func() {
		result.Events, result.StoredTwice, result.LostEvents = 0, 0, 0
		for _, count := range seen {
			result.Events += count
			result.StoredTwice += count - 1
		}
		for _, mark := range acknowledged {
			if seen[mark] == 0 {
				result.LostEvents++
			}
		}
		lost = result.LostEvents
	})
	return lost
}

func main() {
	step := map[string]func(string) func(int, string){"store": useStore, "api": useApi}[os.Args[1]](os.Args[2])
	var isOver atomic.Bool
	var running sync.WaitGroup
	time.AfterFunc(runTimeMax, func() { log.Fatal("the input was never closed") })
	for writer := range writers {
		running.Go(func() {
			for count := 0; !isOver.Load(); count++ {
				step(writer, fmt.Sprintf("steady-%d-%d-%d", os.Getpid(), writer, count))
				time.Sleep(pause)
			}
		})
	}
	fmt.Println("ready")
	io.Copy(io.Discard, os.Stdin)
	isOver.Store(true)
	running.Wait()
	for deadline := time.Now().Add(callTimeout); countEvents() > 0 && time.Now().Before(deadline); {
		time.Sleep(100 * time.Millisecond)
	}
	locked(func() { json.NewEncoder(os.Stdout).Encode(result) })
}
