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

func watch(watcher int, prefix string, endpoints []string) {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints})
	if err != nil {
		log.Fatal(err)
	}
	for response := range client.Watch(context.Background(), prefix, clientv3.WithPrefix()) {
		for _, event := range response.Events {
			kind := strings.ToLower(event.Type.String())
			fmt.Println(watcher, time.Now().UnixMilli(), kind, event.Kv.ModRevision, string(event.Kv.Key))
		}
	}
	log.Printf("the channel of watcher %d was closed", watcher)
}

func main() {
	for watcher, argument := range os.Args[1:] {
		prefix, endpoints, _ := strings.Cut(argument, "=")
		go watch(watcher, prefix, strings.Split(endpoints, ","))
	}
	io.Copy(io.Discard, os.Stdin)
}
