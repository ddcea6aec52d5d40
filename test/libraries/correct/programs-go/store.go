package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

const leaseSeconds = 10

var withLeader = etcd.WithRequireLeader(context.Background())

// Each copy of a program has a User-Agent of its own, as separate processes would have their own replica.
func connect(number int) *etcd.Client {
	reconnect := backoff.DefaultConfig
	reconnect.MaxDelay = 2 * time.Second
	config := etcd.Config{
		Endpoints: endpoints, DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: timeout, Logger: zap.NewNop(),
		Username: os.Getenv("STORE_USER"), Password: os.Getenv("STORE_PASSWORD"),
		DialOptions: []grpc.DialOption{
			grpc.WithUserAgent(fmt.Sprint(name, "-", number)),
			grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnect, MinConnectTimeout: timeout}),
		},
	}
	if ca := os.Getenv("ETCD_CACERT"); ca != "" {
		config.TLS = must(transport.TLSInfo{TrustedCAFile: ca, CertFile: os.Getenv("ETCD_CERT"), KeyFile: os.Getenv("ETCD_KEY")}.ClientConfig())
	}
	return must(etcd.New(config))
}

// Runs the function in one session after another. Its context ends with the session.
func inSessions(client *etcd.Client, run func(context.Context, *concurrency.Session)) {
	for ; ; time.Sleep(pause) {
		lease := must(retry(withLeader, func(ctx context.Context) (*etcd.LeaseGrantResponse, error) { return client.Grant(ctx, leaseSeconds) }))
		session, err := concurrency.NewSession(client, concurrency.WithLease(lease.ID), concurrency.WithContext(withLeader))
		if err == nil {
			run(session.Ctx(), session)
			session.Orphan()
		}
		ctx, cancel := context.WithTimeout(withLeader, 3*timeout)
		retry(ctx, func(ctx context.Context) (any, error) {
			if _, err := client.Revoke(ctx, lease.ID); err != nil && !strings.Contains(err.Error(), "not found") {
				return nil, err
			}
			return nil, nil
		})
		cancel()
	}
}

// The client takes turns among the masters. Starting over with a new session would send the same step to the same sick master each time.
func acquire(ctx context.Context, wait func() error) bool {
	for ; ctx.Err() == nil; time.Sleep(time.Duration(100+rand.IntN(200)) * time.Millisecond) {
		if err := wait(); err == nil || errors.Is(err, concurrency.ErrSessionExpired) || errors.Is(err, rpctypes.ErrLeaseNotFound) {
			return err == nil
		}
	}
	return false
}

// Repeats a watch that a master refuses, for the same reason.
func watch(ctx context.Context, client *etcd.Client, key string, options ...etcd.OpOption) etcd.WatchChan {
	for ; ; time.Sleep(300 * time.Millisecond) {
		responses := client.Watch(ctx, key, append(options, etcd.WithCreatedNotify())...)
		if first := <-responses; first.Created || ctx.Err() != nil {
			return responses
		}
	}
}

func list(ctx context.Context, client *etcd.Client, prefix string) (*etcd.GetResponse, error) {
	return retry(ctx, func(ctx context.Context) (*etcd.GetResponse, error) { return client.Get(ctx, prefix, etcd.WithPrefix()) })
}

func put(ctx context.Context, client *etcd.Client, key string, options ...etcd.OpOption) (*etcd.TxnResponse, error) {
	return retry(ctx, func(ctx context.Context) (*etcd.TxnResponse, error) {
		return client.Txn(ctx).If(etcd.Compare(etcd.Version(key), "=", 0)).Then(etcd.OpPut(key, key, options...)).Commit()
	})
}

var handled sync.Map

// A leader whose lease has just ended may still get events, so each is claimed before it is handled.
func claim(revision int64) bool {
	_, wasClaimed := handled.LoadOrStore(revision, true)
	return !wasClaimed
}

// Only the leader watches. If its watch ends, it resigns and becomes a standby.
func lead(number int) {
	client := connect(number)
	inSessions(client, func(ctx context.Context, session *concurrency.Session) {
		election := concurrency.NewElection(session, name+"-leader")
		if !acquire(ctx, func() error { return election.Campaign(ctx, fmt.Sprint(number)) }) {
			return
		}
		state, err := list(ctx, client, scope)
		if err != nil {
			return
		}
		record("list", state.Header.Revision, "")
		for response := range watch(ctx, client, scope, etcd.WithPrefix(), etcd.WithRev(state.Header.Revision+1)) {
			for _, event := range response.Events {
				if claim(event.Kv.ModRevision) {
					record(strings.ToLower(event.Type.String()), event.Kv.ModRevision, string(event.Kv.Key))
				}
			}
		}
	})
}

// Each request has a watch of its own for its reply, and is given up if that watch ends or stays silent.
func request(number int) {
	client, server := connect(number), connect(number+1)
	for id := 0; ; id++ {
		key := fmt.Sprint(scope, "replies/", id)
		sent := must(put(withLeader, client, fmt.Sprint(scope, "requests/", id)))
		time.AfterFunc(2*time.Second, func() { put(withLeader, server, key) })
		ctx, cancel := context.WithTimeout(withLeader, 2*timeout)
		if reply := <-watch(ctx, client, key, etcd.WithRev(sent.Header.Revision+1)); len(reply.Events) > 0 {
			progress()
		}
		cancel()
		time.Sleep(pause / 4)
	}
}

// After any trouble the worker registers under a new name, and leaves its old inbox behind.
func work(number int) {
	client, dispatcher := connect(number), connect(number+1)
	go func() {
		for job := 0; ; job++ {
			for _, worker := range must(list(withLeader, dispatcher, scope+"workers/")).Kvs {
				put(withLeader, dispatcher, fmt.Sprintf("%sinbox/%x/%d", scope, worker.Lease, job))
			}
			time.Sleep(pause)
		}
	}()
	inSessions(client, func(ctx context.Context, session *concurrency.Session) {
		id := fmt.Sprintf("%x", session.Lease())
		registered, err := put(ctx, client, scope+"workers/"+id, etcd.WithLease(session.Lease()))
		if err != nil {
			return
		}
		for response := range watch(ctx, client, scope+"inbox/"+id+"/", etcd.WithPrefix(), etcd.WithRev(registered.Header.Revision+1)) {
			if len(response.Events) > 0 {
				progress()
			}
		}
	})
}

// The contenders take turns. Each write is fenced, and checks that no later holder has written before it.
func queue(number int) {
	client := connect(number)
	inSessions(client, func(ctx context.Context, session *concurrency.Session) {
		for mutex := concurrency.NewMutex(session, scope+"lock"); acquire(ctx, func() error { return mutex.Lock(ctx) }); {
			turn := fmt.Sprintf("%020d", mutex.Header().Revision)
			written, err := retry(ctx, func(ctx context.Context) (*etcd.TxnResponse, error) {
				return client.Txn(ctx).If(mutex.IsOwner()).Then(etcd.OpPut(scope+"turn", turn, etcd.WithPrevKV())).Commit()
			})
			if err != nil || !written.Succeeded {
				return
			}
			if previous := written.Responses[0].GetResponsePut().PrevKv; previous != nil && string(previous.Value) > turn {
				harm("wrote without its lock")
			}
			progress()
			time.Sleep(pause)
			if _, err := retry(ctx, func(ctx context.Context) (any, error) { return nil, mutex.Unlock(ctx) }); err != nil {
				return
			}
		}
	})
}

// The monitor asks each member for its status, however long that member has been away, and stores a sample.
func monitor(number int) {
	client := connect(number)
	for _, endpoint := range endpoints {
		go func() {
			for ; ; time.Sleep(2 * pause) {
				ctx, cancel := context.WithTimeout(context.Background(), timeout)
				client.Status(ctx, endpoint)
				cancel()
			}
		}()
	}
	for sample := 0; ; sample++ {
		must(put(withLeader, client, fmt.Sprint(scope, sample)))
		progress()
		time.Sleep(pause)
	}
}
