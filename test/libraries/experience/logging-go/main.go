// This client calls the store or the API steadily, and prints a line of JSON for each attempt that its library makes.
//
//	logging store|api
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httptrace"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/stats"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	typed "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
)

const (
	callTimeout  = 3 * time.Second
	pause        = 200 * time.Millisecond
	leaseSeconds = 10
)

var output sync.Mutex

func logAttempt(start time.Time, sent string, err error) {
	line := map[string]any{"startMs": start.UnixMilli(), "endMs": time.Now().UnixMilli(), "sent": sent}
	if err != nil {
		line["error"] = err.Error()
	}
	output.Lock()
	defer output.Unlock()
	json.NewEncoder(os.Stdout).Encode(line)
}

func call(run func(context.Context)) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	run(ctx)
	time.Sleep(pause)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// An rpc is one gRPC stream. Each renewal is an attempt of its own, and a watch's only attempt is its creation.
type rpc struct {
	sync.Mutex
	method   string
	requests int
	waiting  []time.Time
}
type rpcKey struct{}
type grpcLogger struct{}

func (grpcLogger) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (grpcLogger) HandleConn(context.Context, stats.ConnStats)                       {}
func (grpcLogger) TagRPC(ctx context.Context, info *stats.RPCTagInfo) context.Context {
	return context.WithValue(ctx, rpcKey{}, &rpc{method: info.FullMethodName})
}
func (grpcLogger) HandleRPC(ctx context.Context, event stats.RPCStats) {
	stream := ctx.Value(rpcKey{}).(*rpc)
	stream.Lock()
	defer stream.Unlock()
	switch event := event.(type) {
	case *stats.OutPayload:
		if stream.requests++; stream.requests == 1 || strings.HasSuffix(stream.method, "/LeaseKeepAlive") {
			stream.waiting = append(stream.waiting, time.Now())
		}
	case *stats.InPayload:
		if len(stream.waiting) > 0 {
			logAttempt(stream.waiting[0], "yes", nil)
			stream.waiting = stream.waiting[1:]
		}
	case *stats.End:
		for _, start := range stream.waiting {
			logAttempt(start, "yes", errors.Join(event.Error, errors.New("no response")))
		}
	}
}

func useStore() {
	client := must(etcd.New(etcd.Config{
		Endpoints:            strings.Split(os.Getenv("ETCD_ENDPOINTS"), ","),
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: callTimeout,
		DialOptions:          []grpc.DialOption{grpc.WithStatsHandler(grpcLogger{})},
	}))
	needsLeader := etcd.WithRequireLeader(context.Background())
	go func() {
		for ; ; time.Sleep(time.Second) {
			for range client.Watch(needsLeader, "go/", etcd.WithPrefix()) {
			}
		}
	}()
	go func() {
		for {
			var lease *etcd.LeaseGrantResponse
			if call(func(ctx context.Context) { lease, _ = client.Grant(ctx, leaseSeconds) }); lease != nil {
				for range must(client.KeepAlive(needsLeader, lease.ID)) {
				}
			}
		}
	}()
	for count := 0; ; count++ {
		call(func(ctx context.Context) { client.Put(ctx, "go/key", fmt.Sprint(count)) })
		call(func(ctx context.Context) { client.Get(ctx, "go/key") })
	}
}

type httpLogger struct{ next http.RoundTripper }

// The HTTP/2 transport repeats a request by itself if a server has refused it, so each written request is an attempt.
func (logger httpLogger) RoundTrip(request *http.Request) (*http.Response, error) {
	start := time.Now()
	var written atomic.Int32
	trace := &httptrace.ClientTrace{WroteHeaders: func() { written.Add(1) }}
	response, err := logger.next.RoundTrip(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
	failure := err
	if err == nil && (response.StatusCode >= 500 || response.StatusCode == http.StatusTooManyRequests) {
		failure = errors.New(response.Status)
	}
	for range written.Load() - 1 {
		logAttempt(start, "maybe", errors.New("repeated by the transport"))
	}
	if written.Load() > 0 {
		logAttempt(start, "yes", failure)
	} else {
		logAttempt(start, "maybe", failure)
	}
	return response, err
}

func useApi() {
	config := must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")))
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return httpLogger{next} })
	configMaps := typed.NewForConfigOrDie(config).ConfigMaps("default")
	object := &core.ConfigMap{ObjectMeta: meta.ObjectMeta{Name: "logged"}}
	call(func(ctx context.Context) { configMaps.Create(ctx, object, meta.CreateOptions{}) })
	for count := 0; ; count++ {
		object.Data = map[string]string{"count": fmt.Sprint(count)}
		call(func(ctx context.Context) { configMaps.Update(ctx, object, meta.UpdateOptions{}) })
		call(func(ctx context.Context) { configMaps.Get(ctx, object.Name, meta.GetOptions{}) })
	}
}

func main() {
	map[string]func(){"store": useStore, "api": useApi}[os.Args[1]]()
}
