an index that failed too often leaves the others alone:
  - Job/one:
      active: 2
      failedIndexes: ""
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-0-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "0"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "0"
      owners:
        - Job/one
      phase: Running
    Pod/one-1-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "1"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "1"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-0-*"
      - "Job/one SuccessfulCreate: Created pod: one-1-*"
  - Job/one:
      active: 1
      failed: 1
      failedIndexes: "0"
      ready: 1
    Pod/one-0-*:
      phase: Failed
      finalizers: null
  - Job/one:
      completedIndexes: "1"
      conditions:
        - "FailureTarget=True FailedIndexes: Job has failed indexes @3+1s"
        - "Failed=True FailedIndexes: Job has failed indexes @3+1s"
      ready: 0
      succeeded: 1
      active: null
    Pod/one-1-*:
      phase: Succeeded
      finalizers: null
    events:
      - "Job/one FailedIndexes: Job has failed indexes"
an index that may fail once waits before its second pod:
  - Job/one:
      active: 2
      failedIndexes: ""
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-0-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "0"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "0"
      owners:
        - Job/one
      phase: Running
    Pod/one-1-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "1"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "1"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-0-*"
      - "Job/one SuccessfulCreate: Created pod: one-1-*"
  - Job/one:
      active: 1
      ready: 1
    Pod/one-0-*:
      phase: Failed
  - Job/one:
      active: 2
      failed: 1
      ready: 2
    Pod/one-0-*:
      - annotations:
          batch.kubernetes.io/job-completion-index: "0"
          batch.kubernetes.io/job-index-failure-count: "0"
        labels:
          batch.kubernetes.io/job-completion-index: "0"
        owners:
          - Job/one
        phase: Failed
      - annotations:
          batch.kubernetes.io/job-completion-index: "0"
          batch.kubernetes.io/job-index-failure-count: "1"
        finalizers:
          - batch.kubernetes.io/job-tracking
        labels:
          batch.kubernetes.io/job-completion-index: "0"
        owners:
          - Job/one
        phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-0-*"
  - Job/one:
      active: 1
      completedIndexes: "1"
      ready: 1
      succeeded: 1
    Pod/one-1-*:
      phase: Succeeded
      finalizers: null
more failed indexes than allowed end the job and its pods:
  - Job/one:
      active: 3
      failedIndexes: ""
      ready: 3
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-0-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "0"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "0"
      owners:
        - Job/one
      phase: Running
    Pod/one-1-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "1"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "1"
      owners:
        - Job/one
      phase: Running
    Pod/one-2-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "2"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "2"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-0-*"
      - "Job/one SuccessfulCreate: Created pod: one-1-*"
      - "Job/one SuccessfulCreate: Created pod: one-2-*"
  - Job/one:
      conditions:
        - "FailureTarget=True MaxFailedIndexesExceeded: Job has exceeded the specified maximal number of failed indexes @2+1s"
        - "Failed=True MaxFailedIndexesExceeded: Job has exceeded the specified maximal number of failed indexes @2+2s"
      failed: 3
      failedIndexes: 0,1
      ready: 0
      active: null
    Pod/one-0-*:
      phase: Failed
      finalizers: null
    Pod/one-1-*:
      phase: Failed
      finalizers: null
    Pod/one-2-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-2-*"
      - "Job/one MaxFailedIndexesExceeded: Job has exceeded the specified maximal number of failed indexes"
a pod that fails makes the next one wait and the others go on:
  - Job/one:
      active: 2
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      times: 2
      each:
        finalizers:
          - batch.kubernetes.io/job-tracking
        owners:
          - Job/one
        phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-* (2 times)"
  - Job/one:
      failed: 2
      ready: 0
      active: null
    Pod/one-*:
      each:
        owners:
          - Job/one
        phase: Failed
  - Job/one:
      active: 2
      ready: 2
    Pod/one-*:
      - times: 2
        each:
          finalizers:
            - batch.kubernetes.io/job-tracking
          owners:
            - Job/one
          phase: Running
      - times: 2
        each:
          owners:
            - Job/one
          phase: Failed
    events:
      - "Job/one SuccessfulCreate: Created pod: one-* (2 times)"
a suspended job ends its pods and forgets when it began:
  - Job/one:
      active: 2
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      times: 2
      each:
        finalizers:
          - batch.kubernetes.io/job-tracking
        owners:
          - Job/one
        phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-* (2 times)"
  - Job/one:
      conditions:
        - "Suspended=True JobSuspended: Job suspended @2+0s"
      ready: 0
      suspend: true
      active: null
      startTime: null
    Pod/one-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-* (2 times)"
      - "Job/one Suspended: Job suspended"
  - Job/one:
      active: 2
      conditions:
        - "Suspended=False JobResumed: Job resumed @3+0s"
      ready: 2
      startTime: "@3+0s"
      suspend: false
    Pod/one-*:
      times: 2
      each:
        finalizers:
          - batch.kubernetes.io/job-tracking
        owners:
          - Job/one
        phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-* (2 times)"
      - "Job/one Resumed: Job resumed"
a job that begins suspended:
  - Job/one:
      conditions:
        - "Suspended=True JobSuspended: Job suspended @1+0s"
      ready: 0
      suspend: true
      terminating: 0
    events:
      - "Job/one Suspended: Job suspended"
  - Job/one:
      active: 1
      conditions:
        - "Suspended=False JobResumed: Job resumed @2+0s"
      ready: 1
      startTime: "@2+0s"
      suspend: false
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
      - "Job/one Resumed: Job resumed"
  - Job/one:
      completionTime: "@3+1s"
      conditions:
        - "Suspended=False JobResumed: Job resumed @2+0s"
        - "SuccessCriteriaMet=True CompletionsReached: Reached expected number of succeeded pods @3+1s"
        - "Complete=True CompletionsReached: Reached expected number of succeeded pods @3+1s"
      ready: 0
      succeeded: 1
      active: null
    Pod/one-*:
      phase: Succeeded
      finalizers: null
    events:
      - "Job/one Completed: Job completed"
a work queue is done when one pod succeeded and none is left:
  - Job/one:
      active: 2
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      times: 2
      each:
        finalizers:
          - batch.kubernetes.io/job-tracking
        owners:
          - Job/one
        phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-* (2 times)"
  - Job/one:
      completionTime: "@2+1s"
      conditions:
        - "SuccessCriteriaMet=True CompletionsReached: Reached expected number of succeeded pods @2+1s"
        - "Complete=True CompletionsReached: Reached expected number of succeeded pods @2+1s"
      ready: 0
      succeeded: 2
      active: null
    Pod/one-*:
      each:
        owners:
          - Job/one
        phase: Succeeded
    events:
      - "Job/one Completed: Job completed"
a deadline ends pods that count as failed:
  - Job/one:
      active: 2
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      times: 2
      each:
        finalizers:
          - batch.kubernetes.io/job-tracking
        owners:
          - Job/one
        phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-* (2 times)"
  - Job/one:
      conditions:
        - "FailureTarget=True DeadlineExceeded: Job was active longer than specified deadline @2+1s"
        - "Failed=True DeadlineExceeded: Job was active longer than specified deadline @2+2s"
      failed: 2
      ready: 0
      active: null
    Pod/one-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-* (2 times)"
      - "Job/one DeadlineExceeded: Job was active longer than specified deadline"
fewer pods at a time end the surplus:
  - Job/one:
      active: 3
      ready: 3
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      times: 3
      each:
        finalizers:
          - batch.kubernetes.io/job-tracking
        owners:
          - Job/one
        phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-* (3 times)"
  - Job/one:
      active: 1
      ready: 1
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
      times: null
      each: null
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-* (2 times)"
  - Job/one:
      ready: 0
      active: null
    Pod/one-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-*"
an elastic job grows and shrinks with its completions:
  - Job/one:
      active: 2
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-0-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "0"
      owners:
        - Job/one
      phase: Running
    Pod/one-1-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "1"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "1"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-0-*"
      - "Job/one SuccessfulCreate: Created pod: one-1-*"
  - Job/one:
      active: 3
      ready: 3
    Pod/one-2-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "2"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "2"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-2-*"
  - Job/one:
      active: 2
      completedIndexes: "2"
      ready: 2
      succeeded: 1
    Pod/one-2-*:
      phase: Succeeded
      finalizers: null
  - Job/one:
      active: 1
      ready: 1
      completedIndexes: null
      succeeded: null
    Pod/one-1-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-1-*"
  - Job/one:
      completedIndexes: "0"
      completionTime: "@5+1s"
      conditions:
        - "SuccessCriteriaMet=True CompletionsReached: Reached expected number of succeeded pods @5+1s"
        - "Complete=True CompletionsReached: Reached expected number of succeeded pods @5+1s"
      ready: 0
      succeeded: 1
      active: null
    Pod/one-0-*:
      phase: Succeeded
      finalizers: null
    events:
      - "Job/one Completed: Job completed"
a rule that ignores a failure makes a new pod:
  - Job/one:
      active: 1
      ready: 1
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - Job/one:
      ready: 0
      active: null
    Pod/one-*:
      phase: Failed
      finalizers: null
  - Job/one:
      active: 1
      ready: 1
    Pod/one-*:
      - finalizers:
          - batch.kubernetes.io/job-tracking
        owners:
          - Job/one
        phase: Running
      - owners:
          - Job/one
        phase: Failed
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - Job/one:
      conditions:
        - "FailureTarget=True PodFailurePolicy: Container c for pod $ns/one-* failed with exit code 3 matching FailJob rule at index 1 @4+1s"
        - "Failed=True PodFailurePolicy: Container c for pod $ns/one-* failed with exit code 3 matching FailJob rule at index 1 @4+1s"
      failed: 1
      ready: 0
      active: null
    Pod/one-*:
      times: 2
      each:
        owners:
          - Job/one
        phase: Failed
    events:
      - "Job/one PodFailurePolicy: Container c for pod $ns/one-* failed with exit code 3 matching FailJob rule at index 1"
a pod that was deleted is replaced at once:
  - Job/one:
      active: 1
      ready: 1
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - Job/one:
      failed: 1
      ready: 0
      active: null
    Pod/one-*: gone
  - Job/one:
      active: 1
      ready: 1
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
a pod that was deleted is replaced when it has ended, where only failed ones are:
  - Job/one:
      active: 1
      ready: 1
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      annotations:
        beside/does: linger
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - Job/one:
      ready: 0
      terminating: 1
      active: null
    Pod/one-*:
      deleting: true
  - Job/one:
      active: 1
      failed: 1
      ready: 1
      terminating: 0
    Pod/one-*:
      deleting: null
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
containers that are restarted too often end the job:
  - Job/one:
      active: 1
      ready: 1
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - Job/one:
      conditions:
        - "FailureTarget=True BackoffLimitExceeded: Job has reached the specified backoff limit @2+1s"
        - "Failed=True BackoffLimitExceeded: Job has reached the specified backoff limit @2+2s"
      failed: 1
      ready: 0
      active: null
    Pod/one-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-*"
      - "Job/one BackoffLimitExceeded: Job has reached the specified backoff limit"
one successful index may be enough:
  - Job/one:
      active: 2
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-0-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "0"
      owners:
        - Job/one
      phase: Running
    Pod/one-1-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "1"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "1"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-0-*"
      - "Job/one SuccessfulCreate: Created pod: one-1-*"
  - Job/one:
      completedIndexes: "1"
      completionTime: "@2+2s"
      conditions:
        - "SuccessCriteriaMet=True SuccessPolicy: Matched rules at index 0 @2+1s"
        - "Complete=True SuccessPolicy: Matched rules at index 0 @2+2s"
      ready: 0
      succeeded: 1
      active: null
    Pod/one-1-*:
      phase: Succeeded
      finalizers: null
    Pod/one-0-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-0-*"
      - "Job/one Completed: Job completed"
a job of another controller is left alone:
  - Job/one:
      suspend: false
pods that stay behind lose the job's finalizer:
  - Job/one:
      active: 2
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      times: 2
      each:
        finalizers:
          - batch.kubernetes.io/job-tracking
        owners:
          - Job/one
        phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-* (2 times)"
  - Pod/one-*:
      each:
        phase: Running
    Job/one: gone
a pod with fitting labels is adopted and counted:
  - Pod/own:
      labels:
        app: mine
      phase: Running
  - Job/one:
      active: 1
      labels:
        app: mine
      ready: 1
      startTime: "@2+0s"
      suspend: false
      terminating: 0
    Pod/own:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
  - Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        app: mine
      owners:
        - Job/one
      phase: Running
    Pod/own:
      labels:
        app: other
      finalizers: null
      owners: null
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
a pod of a finished job that has its finalizer again may go:
  - Job/one:
      active: 1
      ready: 1
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - Job/one:
      completionTime: "@2+1s"
      conditions:
        - "SuccessCriteriaMet=True CompletionsReached: Reached expected number of succeeded pods @2+1s"
        - "Complete=True CompletionsReached: Reached expected number of succeeded pods @2+1s"
      ready: 0
      succeeded: 1
      active: null
    Pod/one-*:
      phase: Succeeded
      finalizers: null
    events:
      - "Job/one Completed: Job completed"
  - Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
  - Pod/one-*: gone
a pod that lost its owner is taken back:
  - Job/one:
      active: 1
      ready: 1
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - {}
more pods succeed than are needed:
  - Pod/a:
      labels:
        app: mine
      phase: Running
    Pod/b:
      labels:
        app: mine
      phase: Running
  - Pod/a:
      phase: Succeeded
    Pod/b:
      phase: Succeeded
  - Job/one:
      completionTime: "@3+0s"
      conditions:
        - "SuccessCriteriaMet=True CompletionsReached: Reached expected number of succeeded pods @3+0s"
        - "Complete=True CompletionsReached: Reached expected number of succeeded pods @3+0s"
      labels:
        app: mine
      ready: 0
      startTime: "@3+0s"
      succeeded: 2
      suspend: false
      terminating: 0
    Pod/a:
      owners:
        - Job/one
    Pod/b:
      owners:
        - Job/one
    events:
      - "Job/one TooManySucceededPods: Too many succeeded pods running after completion count reached"
      - "Job/one Completed: Job completed"
a pod that was evicted is ignored by a rule:
  - Job/one:
      active: 1
      ready: 1
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
a job that is deleted waits for its pods:
  - Job/one:
      active: 1
      ready: 1
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      annotations:
        beside/does: linger
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - Job/one:
      deleting: true
      finalizers:
        - foregroundDeletion
      ready: 0
      terminating: 1
      active: null
    Pod/one-*:
      deleting: true
      finalizers: null
  - Job/one: gone
    Pod/one-*: gone
a suspended job with indexes that failed:
  - Job/one:
      active: 2
      failedIndexes: ""
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-0-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "0"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "0"
      owners:
        - Job/one
      phase: Running
    Pod/one-1-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "1"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "1"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-0-*"
      - "Job/one SuccessfulCreate: Created pod: one-1-*"
  - Job/one:
      active: 1
      failed: 1
      failedIndexes: "0"
      ready: 1
    Pod/one-0-*:
      phase: Failed
      finalizers: null
  - Job/one:
      conditions:
        - "Suspended=True JobSuspended: Job suspended @3+0s"
      ready: 0
      suspend: true
      active: null
      startTime: null
    Pod/one-1-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-1-*"
      - "Job/one Suspended: Job suspended"
  - Job/one:
      active: 1
      conditions:
        - "Suspended=False JobResumed: Job resumed @4+0s"
      ready: 1
      startTime: "@4+0s"
      suspend: false
    Pod/one-1-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "1"
        batch.kubernetes.io/job-index-failure-count: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "1"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-1-*"
      - "Job/one Resumed: Job resumed"
a deadline that is put off:
  - Job/one:
      active: 1
      ready: 1
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-*:
      finalizers:
        - batch.kubernetes.io/job-tracking
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-*"
  - {}
  - Job/one:
      conditions:
        - "FailureTarget=True DeadlineExceeded: Job was active longer than specified deadline @3+4s"
        - "Failed=True DeadlineExceeded: Job was active longer than specified deadline @3+5s"
      failed: 1
      ready: 0
      active: null
    Pod/one-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-*"
      - "Job/one DeadlineExceeded: Job was active longer than specified deadline"
a job whose pods come and go by its number at a time:
  - Job/one:
      active: 2
      ready: 2
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-0-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "0"
      owners:
        - Job/one
      phase: Running
    Pod/one-1-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "1"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "1"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-0-*"
      - "Job/one SuccessfulCreate: Created pod: one-1-*"
  - Job/one:
      completedIndexes: "0"
      succeeded: 1
    Pod/one-0-*:
      phase: Succeeded
      finalizers: null
    Pod/one-2-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "2"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "2"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-2-*"
  - Job/one:
      active: 1
      ready: 1
    Pod/one-2-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-2-*"
  - Job/one:
      completedIndexes: 0,1
      succeeded: 2
    Pod/one-1-*:
      phase: Succeeded
      finalizers: null
    Pod/one-2-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "2"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "2"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-2-*"
enough indexes of some may be enough:
  - Job/one:
      active: 4
      ready: 4
      startTime: "@1+0s"
      suspend: false
      terminating: 0
    Pod/one-0-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "0"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "0"
      owners:
        - Job/one
      phase: Running
    Pod/one-1-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "1"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "1"
      owners:
        - Job/one
      phase: Running
    Pod/one-2-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "2"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "2"
      owners:
        - Job/one
      phase: Running
    Pod/one-3-*:
      annotations:
        batch.kubernetes.io/job-completion-index: "3"
      finalizers:
        - batch.kubernetes.io/job-tracking
      labels:
        batch.kubernetes.io/job-completion-index: "3"
      owners:
        - Job/one
      phase: Running
    events:
      - "Job/one SuccessfulCreate: Created pod: one-0-*"
      - "Job/one SuccessfulCreate: Created pod: one-1-*"
      - "Job/one SuccessfulCreate: Created pod: one-2-*"
      - "Job/one SuccessfulCreate: Created pod: one-3-*"
  - Job/one:
      active: 3
      completedIndexes: "3"
      ready: 3
      succeeded: 1
    Pod/one-3-*:
      phase: Succeeded
      finalizers: null
  - Job/one:
      completedIndexes: 0,2,3
      completionTime: "@3+2s"
      conditions:
        - "SuccessCriteriaMet=True SuccessPolicy: Matched rules at index 0 @3+1s"
        - "Complete=True SuccessPolicy: Matched rules at index 0 @3+2s"
      ready: 0
      succeeded: 3
      active: null
    Pod/one-0-*:
      phase: Succeeded
      finalizers: null
    Pod/one-2-*:
      phase: Succeeded
      finalizers: null
    Pod/one-1-*: gone
    events:
      - "Job/one SuccessfulDelete: Deleted pod: one-1-*"
      - "Job/one Completed: Job completed"
