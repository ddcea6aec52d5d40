// A watch must miss nothing when the master that serves it is killed. See ../README.md.
package failover

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	etcd "go.etcd.io/etcd/client/v3"
	"trimast"
)

var suite = trimast.Suite{Options: trimast.Options{Masters: 3, PerMasterAddresses: true}}

func TestWatchSurvivesItsMaster(t *testing.T) {
	t.Parallel()
	cluster := suite.Clone(t)
	endpoints := cluster.Endpoints()
	connect := func(endpoints []string) *etcd.Client {
		client, err := etcd.New(etcd.Config{Endpoints: endpoints})
		require.NoError(t, err)
		t.Cleanup(func() { client.Close() })
		return client
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	// The watcher knows only the leader at first, so the leader serves its watch.
	watcher, writer := connect(endpoints[:1]), connect(endpoints[1:])
	watch := watcher.Watch(ctx, "jobs/", etcd.WithPrefix(), etcd.WithCreatedNotify())
	require.True(t, (<-watch).Created)
	cluster.Kill("used")
	var written, seen []string
	put := func() {
		written = append(written, fmt.Sprint("jobs/", len(written)))
		_, err := writer.Put(ctx, written[len(written)-1], "")
		require.NoError(t, err)
	}
	put() // The watcher has no master at this moment.
	watcher.SetEndpoints(endpoints...)
	if os.Getenv("FAULTY") != "" {
		// This is the bug: a new watch begins at the present, whereas the old one resumes at its revision.
		watch = watcher.Watch(ctx, "jobs/", etcd.WithPrefix(), etcd.WithCreatedNotify())
		require.True(t, (<-watch).Created)
	}
	put()

	for len(seen) == 0 || seen[len(seen)-1] != written[len(written)-1] {
		response, isOpen := <-watch
		require.True(t, isOpen, "the watch has ended")
		for _, event := range response.Events {
			seen = append(seen, string(event.Kv.Key))
		}
	}
	require.Equal(t, written, seen, "the watch missed events")
}
