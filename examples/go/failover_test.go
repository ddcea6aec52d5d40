// A watch must miss nothing when the master that serves it is killed. See ../README.md.
package failover

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	etcd "go.etcd.io/etcd/client/v3"
)

func TestWatchSurvivesItsMaster(t *testing.T) {
	dataDir := t.TempDir()
	trimast := func(args ...string) []byte {
		command := exec.Command("npx", append([]string{"--no", "--", "trimast"}, args...)...)
		command.Env, command.Stderr = append(os.Environ(), "TRIMAST_DATA_DIR="+dataDir), os.Stderr
		output, err := command.Output()
		require.NoError(t, err)
		return output
	}
	defer trimast("reset", "--yes")
	events := json.NewDecoder(bytes.NewReader(trimast("up", "--detach", "--json", "--roles", "store", "--ports", "auto", "--no-context")))
	var ready struct{ ClientUrls []string }
	for ready.ClientUrls == nil {
		require.NoError(t, events.Decode(&ready))
	}
	connect := func(endpoints []string) *etcd.Client {
		client, err := etcd.New(etcd.Config{Endpoints: endpoints})
		require.NoError(t, err)
		t.Cleanup(func() { client.Close() })
		return client
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	// The watcher knows only m1 at first, so m1 serves its watch.
	watcher, writer := connect(ready.ClientUrls[:1]), connect(ready.ClientUrls[1:])
	watch := watcher.Watch(ctx, "jobs/", etcd.WithPrefix(), etcd.WithCreatedNotify())
	require.True(t, (<-watch).Created)
	trimast("kill", "m1")
	var written, seen []string
	put := func() {
		written = append(written, fmt.Sprint("jobs/", len(written)))
		_, err := writer.Put(ctx, written[len(written)-1], "")
		require.NoError(t, err)
	}
	put() // The watcher has no master at this moment.
	watcher.SetEndpoints(ready.ClientUrls...)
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
