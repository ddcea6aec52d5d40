// This client calls Watch once for each watcher. The library reconnects and resumes by itself.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	retry   = 500 * time.Millisecond
	timeout = 3 * time.Second
)

func watch(watcher int, prefix string, endpoints []string) {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints})
	if err != nil {
		log.Fatal(err)
	}
	record(watcher, client.Watch(context.Background(), prefix, clientv3.WithPrefix()))
}

// The channel closes after a compaction and when its master has no leader, so a loop reads and watches again.
func watchHardened(watcher int, prefix string, endpoints []string) {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: timeout})
	if err != nil {
		log.Fatal(err)
	}
	withLeader := clientv3.WithRequireLeader(context.Background())
	for ; ; time.Sleep(retry) {
		withTimeout, cancel := context.WithTimeout(withLeader, timeout)
		state, err := client.Get(withTimeout, prefix, clientv3.WithPrefix())
		cancel()
		if err == nil {
			fmt.Println(watcher, time.Now().UnixMilli(), "list", state.Header.Revision)
			record(watcher, client.Watch(withLeader, prefix, clientv3.WithPrefix(), clientv3.WithRev(state.Header.Revision+1)))
		}
	}
}

func record(watcher int, responses clientv3.WatchChan) {
	for response := range responses {
		for _, event := range response.Events {
			kind := strings.ToLower(event.Type.String())
			fmt.Println(watcher, time.Now().UnixMilli(), kind, event.Kv.ModRevision, string(event.Kv.Key))
		}
	}
	log.Printf("the channel of watcher %d was closed", watcher)
}

func main() {
	follow := watch
	if os.Getenv("HARDENED") != "" {
		follow = watchHardened
	}
	for watcher, argument := range os.Args[1:] {
		prefix, endpoints, _ := strings.Cut(argument, "=")
		go follow(watcher, prefix, strings.Split(endpoints, ","))
	}
	io.Copy(io.Discard, os.Stdin)
}
