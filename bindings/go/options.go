package trimast

import (
	"encoding/json"
	"testing"
	"time"
)

// Options describe a new cluster. The zero value is one master without controllers, scheduler or nodes.
// Relative paths begin at the directory of the package under test.
type Options struct {
	// Masters is 1, 3 or 5. They are named m1, m2 and so on.
	Masters int `json:"masters,omitzero"`
	// PerMasterAddresses gives each master its own store address, which fails with it. A test of a failover needs this.
	PerMasterAddresses bool `json:"-"`
	// EarlySuspicion replaces a paused or cut-off leader before the election timeout. By default the gap is that of etcd.
	EarlySuspicion bool `json:"earlySuspicion,omitzero"`
	// Kubernetes is the minor release to serve, such as "1.36".
	Kubernetes string `json:"kubernetes,omitzero"`
	// From is a backup of `trimast snapshot save`, whose data the cluster starts with.
	From string `json:"from,omitzero"`
	// Apply lists manifests and folders of them. Their CRDs are served when the cluster has started.
	Apply []string `json:"apply,omitzero"`
	// Loops lists the control loops to run: "controllers" and "scheduler".
	Loops []string `json:"loops,omitzero"`
	// Nodes is the number of hollow nodes, which are named node-1 and so on.
	Nodes int `json:"nodes,omitzero"`
	// NodeGroups are further hollow nodes.
	NodeGroups []NodeGroup `json:"nodeGroups,omitzero"`
	// Stages is a YAML file with the lifecycle rules of pods on hollow nodes.
	Stages string `json:"stages,omitzero"`
	// VirtualTime makes the cluster's clock stand still until [Cluster.Advance] is called.
	VirtualTime bool `json:"-"`
	// Seed determines all random choices in virtual time. The default is 1.
	Seed int64 `json:"seed,omitzero"`
	// StartsAt is the initial virtual time.
	StartsAt time.Time `json:"startsAt,omitzero"`
}

// NodeGroup describes hollow nodes of one size. Quantities are written as in Kubernetes, such as "500m" or "16Gi".
type NodeGroup struct {
	Count     int               `json:"count"`
	CPU       string            `json:"cpu,omitzero"`
	Memory    string            `json:"memory,omitzero"`
	Pods      int               `json:"pods,omitzero"`
	Resources map[string]string `json:"resources,omitzero"`
	Labels    map[string]string `json:"labels,omitzero"`
	Taints    []string          `json:"taints,omitzero"`
	Zone      string            `json:"zone,omitzero"`
}

// Client describes who connects to a cluster, and how. The zero value is the administrator.
type Client struct {
	// User is the name under which faults and reports know the client.
	User string `json:"user,omitzero"`
	// Groups are the user's groups in the API. If it is nil the user may do everything, and if it is empty RBAC decides.
	Groups []string `json:"groups,omitzero"`
	// Master selects the store address of one master: a name, "leader" or "follower".
	Master string `json:"master,omitzero"`
	// Outages gives the user its own ports, which faults of connections need.
	Outages bool `json:"outages,omitzero"`
	// Endpoints is the number of shared store addresses: 1 or 3.
	Endpoints int `json:"endpoints,omitzero"`
}

// FaultOptions are the arguments and flags of `trimast fault`. Kind and User are required.
type FaultOptions struct {
	Kind        string        `json:"kind,omitzero"`
	User        string        `json:"user,omitzero"`
	Target      string        `json:"target,omitzero"`
	Verb        string        `json:"verb,omitzero"`
	Subresource string        `json:"subresource,omitzero"`
	Object      string        `json:"object,omitzero"`
	Skip        int           `json:"skip,omitzero"`
	Times       int           `json:"times,omitzero"`
	Revision    int64         `json:"revision,omitzero"`
	Store       bool          `json:"store,omitzero"`
	Delay       time.Duration `json:"-"`
	For         time.Duration `json:"-"`
	// Kill must terminate the client. The kinds "kill" and "kill-before" call it in another goroutine.
	Kill func() `json:"-"`
}

func (o Options) toParams(t testing.TB) params {
	t.Helper()
	arguments := toParams(t, o)
	if o.PerMasterAddresses {
		arguments["addresses"] = "per-master"
	}
	if o.VirtualTime {
		arguments["time"] = "virtual"
	}
	return arguments
}

func (o FaultOptions) toParams(t testing.TB) params {
	t.Helper()
	arguments := toParams(t, o)
	arguments["kill"] = o.Kill != nil
	if o.Delay != 0 {
		arguments["delay"] = toMilliseconds(o.Delay)
	}
	if o.For != 0 {
		arguments["for"] = toMilliseconds(o.For)
	}
	return arguments
}

func toParams(t testing.TB, options any) params {
	t.Helper()
	var arguments params
	encoded, err := json.Marshal(options)
	if err == nil {
		err = json.Unmarshal(encoded, &arguments)
	}
	if err != nil {
		t.Fatalf("trimast: %v", err)
	}
	return arguments
}

func toMilliseconds(duration time.Duration) float64 {
	return float64(duration) / float64(time.Millisecond)
}
