// Package trimast gives each test its own Kubernetes API and etcd, in the memory of one `trimast driver` process.
//
// A method that cannot do its work fails the test with Fatal, so call it from the test's own goroutine.
// Tests may run in parallel.
package trimast

import (
	"sync"
	"testing"
)

// Suite prepares one cluster at its first use, and gives each test a clone of it. Declare it as a package variable.
type Suite struct {
	Options Options
	// Prepare fills the cluster before it is cloned. It runs once, in the first test that calls Clone.
	Prepare func(t testing.TB, cluster *Cluster)

	once       sync.Once
	preparedBy string
	prepared   int
}

// Clone returns the test's own copy of the prepared cluster, which is stopped when the test ends.
func (s *Suite) Clone(t testing.TB) *Cluster {
	t.Helper()
	s.once.Do(func() {
		t.Helper()
		s.preparedBy = t.Name()
		hadFailed := t.Failed()
		original := Start(t, s.Options)
		if s.Prepare != nil {
			s.Prepare(t, original)
		}
		if t.Failed() && !hadFailed {
			t.FailNow()
		}
		// This copy has no loops, nodes or ports, so nothing changes it between the first test and the last.
		s.prepared = request[int](original, "clone", params{})
		original.Stop()
	})
	if s.prepared == 0 {
		t.Fatalf("trimast: the suite's cluster could not be prepared: see %s", s.preparedBy)
	}
	// A clone does not inherit these options, because they describe what runs and not what is stored.
	o := s.Options
	arguments := Options{Loops: o.Loops, Nodes: o.Nodes, NodeGroups: o.NodeGroups, Stages: o.Stages}.toParams(t)
	arguments["cluster"] = s.prepared
	return startOwned(t, "clone", arguments)
}

// Start starts a cluster that is not a clone. It is stopped when the test ends.
func Start(t testing.TB, options Options) *Cluster {
	t.Helper()
	return startOwned(t, "startCluster", options.toParams(t))
}
