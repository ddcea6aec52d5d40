// This client plays the steps of ../../README.md with etcd's client at the store, and with net/http at the API.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc/metadata"
)

const callTimeout = 60 * time.Second

type client interface {
	get(ctx context.Context, key, padding string) (int, error)
	put(ctx context.Context, key string) error
	watch(ctx context.Context) error
}

type store struct{ etcd *clientv3.Client }

func (s store) get(ctx context.Context, key, padding string) (int, error) {
	if padding != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "padding", padding)
	}
	response, err := s.etcd.Get(ctx, key, clientv3.WithSerializable())
	if err != nil {
		return 0, err
	}
	return len(response.Kvs[0].Value), nil
}

func (s store) put(ctx context.Context, key string) error {
	_, err := s.etcd.Put(ctx, key, "x")
	return err
}

func (s store) watch(ctx context.Context) error {
	watcher := clientv3.NewWatcher(s.etcd)
	defer watcher.Close()
	if response := <-watcher.Watch(ctx, "size-1", clientv3.WithCreatedNotify()); !response.Created {
		return fmt.Errorf("the watch was not created: %v", response.Err())
	}
	return nil
}

type api struct {
	http *http.Client
	url  string
}

// send reads at most limit bytes of the response, and returns their number.
func (a api) send(ctx context.Context, method, path, body, padding string, limit int64) (int, error) {
	request, err := http.NewRequestWithContext(ctx, method, a.url+path, strings.NewReader(body))
	if err != nil {
		return 0, err
	}
	request.Header.Set("authorization", "Bearer "+os.Getenv("TOKEN"))
	request.Header.Set("content-type", "application/json")
	request.Header.Set("padding", padding)
	response, err := a.http.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	if response.ProtoMajor != 2 || response.StatusCode >= 300 {
		return 0, fmt.Errorf("%s %s", response.Proto, response.Status)
	}
	bytes, err := io.Copy(io.Discard, io.LimitReader(response.Body, limit))
	return int(bytes), err
}

func (a api) get(ctx context.Context, key, padding string) (int, error) {
	return a.send(ctx, "GET", "/"+key, "", padding, 1<<30)
}

func (a api) put(ctx context.Context, key string) error {
	_, err := a.send(ctx, "POST", "", `{"metadata":{"generateName":"`+key+`"}}`, "", 1<<30)
	return err
}

func (a api) watch(ctx context.Context) error {
	_, err := a.send(ctx, "GET", "?watch=1&fieldSelector=metadata.name%3Dsize-1", "", "", 1)
	return err
}

func connect(side, url string) client {
	if side == "api" {
		return api{&http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, DisableCompression: true}}, url}
	}
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{url}, Logger: zap.NewNop()})
	if err != nil {
		log.Fatal(err)
	}
	return store{etcd}
}

func call(c client, action, key string, number int) error {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	switch action {
	case "get":
		bytes, err := c.get(ctx, "size-"+strconv.Itoa(number), "")
		if err == nil && bytes < number {
			return fmt.Errorf("got %d of %d bytes", bytes, number)
		}
		return err
	case "headers":
		_, err := c.get(ctx, "size-1", strings.Repeat("x", number))
		return err
	case "watch":
		return c.watch(ctx)
	case "cancel":
		defer time.AfterFunc(time.Duration(number)*time.Microsecond, cancel).Stop()
	}
	err := c.put(ctx, key)
	if err == nil {
		fmt.Println("acknowledged", key)
	} else if ctx.Err() == context.Canceled {
		fmt.Println("cancelled", key)
		return nil
	}
	return err
}

func toInt(text string) int {
	number, err := strconv.Atoi(text)
	if err != nil {
		log.Fatal(err)
	}
	return number
}

func play(c client, prefix, step string) {
	parts := strings.Split(step, "/")
	action, callsMax, numbers := parts[0], toInt(parts[3]), strings.Split(parts[4], ",")
	end := time.Now().Add(time.Duration(toInt(parts[2])) * time.Millisecond)
	var next, done atomic.Int64
	var callers sync.WaitGroup
	for range toInt(parts[1]) {
		callers.Go(func() {
			for n := int(next.Add(1)) - 1; n < callsMax && (n < len(numbers) || time.Now().Before(end)); n = int(next.Add(1)) - 1 {
				if err := call(c, action, fmt.Sprintf("%s%s-%d-", prefix, action, n), toInt(numbers[n%len(numbers)])); err != nil {
					log.Fatalf("%s: %v", action, err)
				}
				done.Add(1)
			}
		})
	}
	callers.Wait()
	fmt.Println("calls", done.Load())
}

func main() {
	c := connect(os.Args[1], os.Args[2])
	for _, step := range os.Args[4:] {
		play(c, os.Args[3], step)
	}
}
