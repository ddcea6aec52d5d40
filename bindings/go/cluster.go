package trimast

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// Cluster is a Kubernetes API and an etcd-compatible store that belong to one test.
//
// The target of a fault is a master ("m2", "leader", "follower", "used" or "used:USER"), a hollow node ("node-1") or a
// zone ("zone=zone-a").
type Cluster struct {
	t         testing.TB
	driver    *driver
	number    int
	isStopped atomic.Bool
}

// startOwned calls a method that returns a new cluster, and ties that cluster to the test.
func startOwned(t testing.TB, method string, arguments params) *Cluster {
	t.Helper()
	driver, err := sharedDriver()
	if err != nil {
		t.Fatalf("trimast: %v", err)
	}
	cluster := &Cluster{t: t, driver: driver}
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	if err := driver.call(ctx, method, arguments, &cluster.number); err != nil {
		t.Fatalf("trimast: %v", err)
	}
	t.Cleanup(func() {
		t.Helper()
		if t.Failed() && !cluster.isStopped.Load() {
			t.Log(cluster.recordFailure())
		}
		cluster.Stop()
	})
	return cluster
}

func (c *Cluster) call(timeout time.Duration, method string, arguments params, result any) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	arguments["cluster"] = c.number
	return c.driver.call(ctx, method, arguments, result)
}

func request[Result any](c *Cluster, method string, arguments params) Result {
	c.t.Helper()
	var result Result
	if err := c.call(callTimeout, method, arguments, &result); err != nil {
		c.t.Fatalf("trimast: %v", err)
	}
	return result
}

// Clone starts an independent cluster with a copy of this one's data, for t, which may be a subtest.
// It runs only the loops and nodes that the options name.
func (c *Cluster) Clone(t testing.TB, options Options) *Cluster {
	t.Helper()
	arguments := options.toParams(t)
	arguments["cluster"] = c.number
	return startOwned(t, "clone", arguments)
}

// Stop closes the cluster's ports and deletes its files before the test ends. A second call does nothing.
func (c *Cluster) Stop() {
	c.t.Helper()
	if !c.isStopped.Swap(true) {
		request[any](c, "stopCluster", params{})
	}
}

// Apply applies YAML or JSON documents as the administrator, and waits until CRDs are served.
func (c *Cluster) Apply(manifests string) {
	c.t.Helper()
	request[any](c, "apply", params{"manifests": manifests})
}

// Kubeconfig returns the administrator's kubeconfig, for clientcmd.RESTConfigFromKubeConfig.
func (c *Cluster) Kubeconfig() []byte {
	c.t.Helper()
	return c.KubeconfigFor(Client{})
}

// KubeconfigFor returns a user's kubeconfig.
func (c *Cluster) KubeconfigFor(client Client) []byte {
	c.t.Helper()
	return []byte(request[struct{ Kubeconfig string }](c, "https", toParams(c.t, client)).Kubeconfig)
}

// Endpoints returns the store's URLs, the leader's first.
func (c *Cluster) Endpoints() []string {
	c.t.Helper()
	return c.EndpointsFor(Client{})
}

// EndpointsFor returns store URLs on which calls without credentials count as calls of the client's user.
func (c *Cluster) EndpointsFor(client Client) []string {
	c.t.Helper()
	return request[[]string](c, "grpc", toParams(c.t, client))
}

// Env returns the whole environment for an exec.Cmd, with KUBECONFIG and ETCD_ENDPOINTS.
func (c *Cluster) Env(client Client) []string {
	c.t.Helper()
	changes := request[struct {
		Set   map[string]string
		Unset []string
	}](c, "env", toParams(c.t, client))
	env := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		_, isReplaced := changes.Set[name]
		return isReplaced || slices.Contains(changes.Unset, name)
	})
	for name, value := range changes.Set {
		env = append(env, name+"="+value)
	}
	return env
}

// Leader returns the name of the Raft leader, or "" while there is none.
func (c *Cluster) Leader() string {
	c.t.Helper()
	return request[string](c, "leader", params{})
}

// Serving returns the name of the master that serves the API, or "" while no master runs.
func (c *Cluster) Serving() string {
	c.t.Helper()
	return request[string](c, "serving", params{})
}

// Raft returns the masters' roles, and what they have decided so far.
func (c *Cluster) Raft() RaftReport {
	c.t.Helper()
	return request[RaftReport](c, "raft", params{})
}

// Kill returns the target's name once the other masters serve, or immediately if they have no quorum.
func (c *Cluster) Kill(target string) string {
	c.t.Helper()
	return request[string](c, "kill", params{"target": target})
}

// Start restarts a killed master or node.
func (c *Cluster) Start(target string) {
	c.t.Helper()
	request[any](c, "start", params{"target": target})
}

// Pause freezes the target as SIGSTOP would, and returns like Kill.
func (c *Cluster) Pause(target string) string {
	c.t.Helper()
	return request[string](c, "pause", params{"target": target})
}

// Resume lets a paused master or node continue.
func (c *Cluster) Resume(target string) {
	c.t.Helper()
	request[any](c, "resume", params{"target": target})
}

// Cut isolates the target until Heal, and returns its name.
func (c *Cluster) Cut(target string) string {
	c.t.Helper()
	return request[string](c, "cut", params{"target": target})
}

// CutFor isolates the target for the given time, and returns its name immediately.
func (c *Cluster) CutFor(target string, duration time.Duration) string {
	c.t.Helper()
	return request[string](c, "cut", params{"target": target, "for": toMilliseconds(duration)})
}

// Heal ends all partitions, pauses and faults of clients.
func (c *Cluster) Heal() {
	c.t.Helper()
	request[any](c, "heal", params{})
}

// Clients reports each client's requests, watches and misuse of the API, since the first call or the first fault.
func (c *Cluster) Clients() []ClientReport {
	c.t.Helper()
	return request[struct{ Clients []ClientReport }](c, "clients", params{}).Clients
}

// Now returns the virtual time.
func (c *Cluster) Now() time.Time {
	c.t.Helper()
	return request[time.Time](c, "now", params{})
}

// Advance advances the virtual time, and runs everything that falls due.
func (c *Cluster) Advance(by time.Duration) {
	c.t.Helper()
	request[any](c, "advance", params{"by": toMilliseconds(by)})
}

// Trace returns a hash of all changes to the store of a cluster in virtual time.
func (c *Cluster) Trace() string {
	c.t.Helper()
	return request[string](c, "trace", params{})
}
