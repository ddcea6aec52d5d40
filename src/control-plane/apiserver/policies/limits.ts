/** Cost of a policy's expressions of one sort for one binding and parameter, variables included. Kubernetes: RuntimeCELCostBudget. */
export const POLICY_COST_MAX = 10_000_000;
/** Cost of a policy's match conditions. Kubernetes: RuntimeCELCostBudgetMatchConditions. */
export const CONDITIONS_COST_MAX = 2_500_000;
/** Longest message that an expression may give, in bytes. Kubernetes: MaxEvaluatedMessageExpressionSizeBytes. */
export const MESSAGE_BYTES_MAX = 5 * 1024;
/** Longest value of an audit annotation, in bytes. */
export const ANNOTATION_BYTES_MAX = 10 * 1024;
/** Evaluations of one policy to find the authorizations it needs. Each finds at least one; usually the cost limit ends this earlier. */
export const AUTHORIZATION_ROUNDS_MAX = 200;
/** An audit annotation lists at most this many failed validations, as in Kubernetes. */
export const AUDITED_FAILURES_MAX = 50;
