package trimast

// RaftReport has the main fields of what `trimast raft -o json` prints.
type RaftReport struct {
	Members []RaftMember
	// Story tells the members' decisions as sentences, oldest first.
	Story []string
}

// RaftMember is one master's view. Its role is "unknown" while it is down or paused.
type RaftMember struct {
	Name string
	Role string
	Term int64
}

// ClientReport tells what one user did since the first fault or the first call of [Cluster.Clients].
type ClientReport struct {
	User         string
	Reads        int
	Writes       int
	FailedWrites int
	// Watches are the open watches, with the fields of `trimast clients -o json`.
	Watches []map[string]any
	Conduct []Misconduct
}

// Misconduct is a misuse of the API, such as retrying without a backoff.
type Misconduct struct {
	Rule     string
	Resource string
	Text     string
	Count    int
}
