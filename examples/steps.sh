# Each command is a step: `trimast try` waits for the operator to come to rest after it, and compares the cluster's state.
node "$(dirname "$0")/add-team.mjs" shop
