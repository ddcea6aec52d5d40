a rollout and its way back:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 3
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 3
      replicas: 3
      terminatingReplicas: 0
      updatedReplicas: 3
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "3"
        deployment.kubernetes.io/max-replicas: "4"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 3
      fullyLabeledReplicas: 3
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 3
      replicas: 3
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 3"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (3 times)"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#2" has successfully progressed. @1+0s'
      observedGeneration: 2
    ReplicaSet/web-#1:
      observedGeneration: 4
      replicas: 0
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "3"
        deployment.kubernetes.io/max-replicas: "4"
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 3
      fullyLabeledReplicas: 3
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 3
      owners:
        - Deployment/web
      readyReplicas: 3
      replicas: 3
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 1 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 2 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 3 to 2"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 1 to 2"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 2 to 3"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-* (3 times)"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-* (3 times)"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "3"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 3
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "3"
        deployment.kubernetes.io/max-replicas: "4"
        deployment.kubernetes.io/revision: "3"
        deployment.kubernetes.io/revision-history: "1"
      availableReplicas: 3
      fullyLabeledReplicas: 3
      observedGeneration: 7
      readyReplicas: 3
      replicas: 3
    ReplicaSet/web-#2:
      observedGeneration: 6
      replicas: 0
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#2 from 1 to 0 (4 times)"
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#2 from 3 to 2"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 1"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (3 times)"
      - "ReplicaSet/web-#2 SuccessfulDelete: Deleted pod: web-#2-* (3 times)"
a rollout that does not go on in time:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      conditions:
        - "Available=False MinimumReplicasUnavailable: Deployment does not have minimum availability. @1+0s"
        - 'Progressing=True ReplicaSetUpdated: ReplicaSet "web-#1" is progressing. @1+0s'
      observedGeneration: 1
      replicas: 1
      terminatingReplicas: 0
      unavailableReplicas: 1
      updatedReplicas: 1
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "1"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "1"
      fullyLabeledReplicas: 1
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      replicas: 1
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 1"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-*"
  - Deployment/web:
      conditions:
        - "Available=False MinimumReplicasUnavailable: Deployment does not have minimum availability. @1+0s"
        - 'Progressing=False ProgressDeadlineExceeded: ReplicaSet "web-#1" has timed out progressing. @2+6s'
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 1
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @3+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#2" has successfully progressed. @3+0s'
      observedGeneration: 2
      readyReplicas: 1
      unavailableReplicas: null
    ReplicaSet/web-#1:
      observedGeneration: 2
      replicas: 0
      fullyLabeledReplicas: null
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "1"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 1
      fullyLabeledReplicas: 1
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 1 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 1"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-*"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-*"
a paused deployment is scaled in proportion and not rolled:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 10
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 10
      replicas: 10
      terminatingReplicas: 0
      updatedReplicas: 10
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "10"
        deployment.kubernetes.io/max-replicas: "13"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 10
      fullyLabeledReplicas: 10
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 10
      replicas: 10
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 10"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (many times)"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 8
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True ReplicaSetUpdated: ReplicaSet "web-#2" is progressing. @1+0s'
      observedGeneration: 2
      readyReplicas: 8
      replicas: 13
      unavailableReplicas: 5
      updatedReplicas: 5
    ReplicaSet/web-#1:
      availableReplicas: 8
      fullyLabeledReplicas: 8
      observedGeneration: 2
      readyReplicas: 8
      replicas: 8
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "10"
        deployment.kubernetes.io/max-replicas: "13"
        deployment.kubernetes.io/revision: "2"
      fullyLabeledReplicas: 5
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 2
      owners:
        - Deployment/web
      replicas: 5
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 10 to 8"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 3"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 3 to 5"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-* (2 times)"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-* (many times)"
  - Deployment/web:
      availableReplicas: 12
      conditions:
        - "Progressing=Unknown DeploymentPaused: Deployment is paused @3+0s"
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @3+0s"
      observedGeneration: 3
      readyReplicas: 12
      replicas: 19
      unavailableReplicas: 7
      updatedReplicas: 7
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "15"
        deployment.kubernetes.io/max-replicas: "19"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 12
      fullyLabeledReplicas: 12
      observedGeneration: 3
      readyReplicas: 12
      replicas: 12
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "15"
        deployment.kubernetes.io/max-replicas: "19"
        deployment.kubernetes.io/revision: "2"
      fullyLabeledReplicas: 7
      observedGeneration: 3
      replicas: 7
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 8 to 12"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 5 to 7"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (4 times)"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-* (2 times)"
  - Deployment/web:
      observedGeneration: 4
      updatedReplicas: null
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "3"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @3+0s"
        - 'Progressing=True ReplicaSetUpdated: ReplicaSet "web-#3" is progressing. @5+0s'
      observedGeneration: 5
      updatedReplicas: 7
    ReplicaSet/web-#2:
      observedGeneration: 4
      replicas: 0
      fullyLabeledReplicas: null
    ReplicaSet/web-#3:
      annotations:
        deployment.kubernetes.io/desired-replicas: "15"
        deployment.kubernetes.io/max-replicas: "19"
        deployment.kubernetes.io/revision: "3"
      fullyLabeledReplicas: 7
      labels:
        app: web
        pod-template-hash: "#3"
      observedGeneration: 2
      owners:
        - Deployment/web
      replicas: 7
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#2 from 7 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#3 from 0 to 7"
      - "ReplicaSet/web-#2 SuccessfulDelete: Deleted pod: web-#2-* (many times)"
      - "ReplicaSet/web-#3 SuccessfulCreate: Created pod: web-#3-* (many times)"
recreated pods wait for the former ones:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
      updatedReplicas: 2
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (2 times)"
  - Deployment/web:
      conditions:
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
        - "Available=False MinimumReplicasUnavailable: Deployment does not have minimum availability. @2+0s"
      observedGeneration: 2
      terminatingReplicas: 2
      availableReplicas: null
      readyReplicas: null
      updatedReplicas: null
    ReplicaSet/web-#1:
      observedGeneration: 2
      replicas: 0
      terminatingReplicas: 2
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 2 to 0"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-* (2 times)"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @3+3s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#2" has successfully progressed. @1+0s'
      readyReplicas: 2
      terminatingReplicas: 0
      updatedReplicas: 2
    ReplicaSet/web-#1:
      terminatingReplicas: 0
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 2"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-* (2 times)"
old replica sets go beyond the limit:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 1
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
      updatedReplicas: 1
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "1"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 1
      fullyLabeledReplicas: 1
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 1"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-*"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#2" has successfully progressed. @1+0s'
      observedGeneration: 2
    ReplicaSet/web-#1:
      observedGeneration: 2
      replicas: 0
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "1"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 1
      fullyLabeledReplicas: 1
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 1 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 1"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-*"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-*"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "3"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#3" has successfully progressed. @1+0s'
      observedGeneration: 3
    ReplicaSet/web-#2:
      observedGeneration: 2
      replicas: 0
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    ReplicaSet/web-#3:
      annotations:
        deployment.kubernetes.io/desired-replicas: "1"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "3"
      availableReplicas: 1
      fullyLabeledReplicas: 1
      labels:
        app: web
        pod-template-hash: "#3"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
    ReplicaSet/web-#1: gone
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#2 from 1 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#3 from 0 to 1"
      - "ReplicaSet/web-#2 SuccessfulDelete: Deleted pod: web-#2-*"
      - "ReplicaSet/web-#3 SuccessfulCreate: Created pod: web-#3-*"
pods that are refused are a condition of the deployment:
  - {}
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 1
      conditions:
        - "Available=False MinimumReplicasUnavailable: Deployment does not have minimum availability. @2+0s"
        - 'ReplicaFailure=True FailedCreate: pods "web-#1-*" is forbidden: exceeded quota: q, requested: pods=1, used: pods=1, limited:
          pods=1 @2+0s'
        - 'Progressing=True ReplicaSetUpdated: ReplicaSet "web-#1" is progressing. @2+0s'
      observedGeneration: 1
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
      unavailableReplicas: 1
      updatedReplicas: 1
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 1
      conditions:
        - 'ReplicaFailure=True FailedCreate: pods "web-#1-*" is forbidden: exceeded quota: q, requested: pods=1, used: pods=1, limited:
          pods=1 @2+0s'
      fullyLabeledReplicas: 1
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-*"
      - 'ReplicaSet/web-#1 FailedCreate: Error creating: pods "web-#1-*" is forbidden: exceeded quota: q, requested: pods=1, used: pods=1,
        limited: pods=1 (many times)'
a deployment without pods:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      replicas: 0
      terminatingReplicas: 0
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "0"
        deployment.kubernetes.io/max-replicas: "0"
        deployment.kubernetes.io/revision: "1"
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      replicas: 0
      terminatingReplicas: 0
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#2" has successfully progressed. @1+0s'
      observedGeneration: 2
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "0"
        deployment.kubernetes.io/max-replicas: "0"
        deployment.kubernetes.io/revision: "2"
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 1
      owners:
        - Deployment/web
      replicas: 0
      terminatingReplicas: 0
  - Deployment/web:
      availableReplicas: 1
      conditions:
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#2" has successfully progressed. @1+0s'
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @3+0s"
      observedGeneration: 3
      readyReplicas: 1
      replicas: 1
      updatedReplicas: 1
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "1"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 1
      fullyLabeledReplicas: 1
      observedGeneration: 2
      readyReplicas: 1
      replicas: 1
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 1"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-*"
a fitting replica set is adopted:
  - ReplicaSet/own:
      availableReplicas: 1
      fullyLabeledReplicas: 1
      labels:
        app: web
      observedGeneration: 1
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
    events:
      - "ReplicaSet/own SuccessfulCreate: Created pod: own-*"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @2+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "own" has successfully progressed. @2+0s'
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
      updatedReplicas: 2
    ReplicaSet/own:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      observedGeneration: 2
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set own from 1 to 2"
      - "ReplicaSet/own SuccessfulCreate: Created pod: own-*"
an annotation of the deployment is its replica sets' too:
  - Deployment/web:
      annotations:
        about: one
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 1
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
      updatedReplicas: 1
    ReplicaSet/web-#1:
      annotations:
        about: one
        deployment.kubernetes.io/desired-replicas: "1"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 1
      fullyLabeledReplicas: 1
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 1
      replicas: 1
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 1"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-*"
  - Deployment/web:
      annotations:
        about: two
        deployment.kubernetes.io/revision: "1"
      observedGeneration: 2
    ReplicaSet/web-#1:
      annotations:
        about: two
        deployment.kubernetes.io/desired-replicas: "1"
        deployment.kubernetes.io/max-replicas: "2"
        deployment.kubernetes.io/revision: "1"
a strategy that changes in the middle of a rollout:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 4
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 4
      replicas: 4
      terminatingReplicas: 0
      updatedReplicas: 4
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "4"
        deployment.kubernetes.io/max-replicas: "5"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 4
      fullyLabeledReplicas: 4
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 4
      replicas: 4
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 4"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (4 times)"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 3
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True ReplicaSetUpdated: ReplicaSet "web-#2" is progressing. @1+0s'
      observedGeneration: 2
      readyReplicas: 3
      replicas: 5
      unavailableReplicas: 2
      updatedReplicas: 2
    ReplicaSet/web-#1:
      availableReplicas: 3
      fullyLabeledReplicas: 3
      observedGeneration: 2
      readyReplicas: 3
      replicas: 3
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "4"
        deployment.kubernetes.io/max-replicas: "5"
        deployment.kubernetes.io/revision: "2"
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 2
      owners:
        - Deployment/web
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 4 to 3"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 1 to 2"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-*"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-* (2 times)"
  - Deployment/web:
      conditions:
        - "Available=False MinimumReplicasUnavailable: Deployment does not have minimum availability. @3+0s"
        - 'Progressing=True ReplicaSetUpdated: ReplicaSet "web-#2" is progressing. @1+0s'
      observedGeneration: 3
      replicas: 4
      unavailableReplicas: 4
      updatedReplicas: 4
      availableReplicas: null
      readyReplicas: null
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "4"
        deployment.kubernetes.io/max-replicas: "4"
        deployment.kubernetes.io/revision: "1"
      observedGeneration: 3
      replicas: 0
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "4"
        deployment.kubernetes.io/max-replicas: "4"
        deployment.kubernetes.io/revision: "2"
      fullyLabeledReplicas: 4
      observedGeneration: 3
      replicas: 4
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 3 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 2 to 4"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-* (3 times)"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-* (2 times)"
one pod at a time, and none more than wanted:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 3
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 3
      replicas: 3
      terminatingReplicas: 0
      updatedReplicas: 3
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "3"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 3
      fullyLabeledReplicas: 3
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 3
      replicas: 3
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 3"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (3 times)"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True ReplicaSetUpdated: ReplicaSet "web-#2" is progressing. @1+0s'
      observedGeneration: 2
      readyReplicas: 2
      unavailableReplicas: 1
      updatedReplicas: 1
    ReplicaSet/web-#1:
      availableReplicas: 2
      fullyLabeledReplicas: 2
      observedGeneration: 2
      readyReplicas: 2
      replicas: 2
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "3"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "2"
      fullyLabeledReplicas: 1
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 2
      owners:
        - Deployment/web
      replicas: 1
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 3 to 2"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 1"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-*"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-*"
  - Deployment/web:
      availableReplicas: 3
      conditions:
        - "Available=False MinimumReplicasUnavailable: Deployment does not have minimum availability. @3+0s"
        - 'Progressing=True ReplicaSetUpdated: ReplicaSet "web-#2" is progressing. @1+0s'
      observedGeneration: 3
      readyReplicas: 3
      replicas: 5
      unavailableReplicas: 2
      updatedReplicas: 2
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "5"
        deployment.kubernetes.io/max-replicas: "5"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 3
      fullyLabeledReplicas: 3
      observedGeneration: 3
      readyReplicas: 3
      replicas: 3
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "5"
        deployment.kubernetes.io/max-replicas: "5"
        deployment.kubernetes.io/revision: "2"
      fullyLabeledReplicas: 2
      observedGeneration: 3
      replicas: 2
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 2 to 3"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 1 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-*"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-*"
a deployment that begins paused:
  - Deployment/web:
      conditions:
        - "Progressing=Unknown DeploymentPaused: Deployment is paused @1+0s"
        - "Available=False MinimumReplicasUnavailable: Deployment does not have minimum availability. @1+0s"
      observedGeneration: 1
      replicas: 2
      terminatingReplicas: 0
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @2+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @2+0s'
      observedGeneration: 2
      readyReplicas: 2
      updatedReplicas: 2
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (2 times)"
available pods are waited for after each step:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+5s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
      updatedReplicas: 2
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (2 times)"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+5s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#2" has successfully progressed. @1+0s'
      observedGeneration: 2
    ReplicaSet/web-#1:
      observedGeneration: 3
      replicas: 0
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 2
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 1 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 2 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 1 to 2"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-* (2 times)"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-* (2 times)"
a replica set that a person deleted is made again:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
      updatedReplicas: 2
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (2 times)"
  - Deployment/web:
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @2+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (2 times)"
a deployment that was deleted alone takes its replica sets back:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
      updatedReplicas: 2
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (2 times)"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#2" has successfully progressed. @1+0s'
      observedGeneration: 2
    ReplicaSet/web-#1:
      observedGeneration: 3
      replicas: 0
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#2"
      observedGeneration: 2
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 1 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 2 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 1 to 2"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-* (2 times)"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-* (2 times)"
  - ReplicaSet/web-#1:
      owners: null
    ReplicaSet/web-#2:
      owners: null
    Deployment/web: gone
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "3"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @4+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @4+0s'
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
      updatedReplicas: 2
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "3"
        deployment.kubernetes.io/revision-history: "1"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      observedGeneration: 5
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
    ReplicaSet/web-#2:
      observedGeneration: 4
      owners:
        - Deployment/web
      replicas: 0
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#2 from 1 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#2 from 2 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 1 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (2 times)"
      - "ReplicaSet/web-#2 SuccessfulDelete: Deleted pod: web-#2-* (2 times)"
pods with other labels leave a deployment that changes its template only:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
      updatedReplicas: 2
    ReplicaSet/web-#1:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#1"
      observedGeneration: 1
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 2"
      - "ReplicaSet/web-#1 SuccessfulCreate: Created pod: web-#1-* (2 times)"
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "2"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#2" has successfully progressed. @1+0s'
      observedGeneration: 2
    ReplicaSet/web-#1:
      observedGeneration: 3
      replicas: 0
      availableReplicas: null
      fullyLabeledReplicas: null
      readyReplicas: null
    ReplicaSet/web-#2:
      annotations:
        deployment.kubernetes.io/desired-replicas: "2"
        deployment.kubernetes.io/max-replicas: "3"
        deployment.kubernetes.io/revision: "2"
      availableReplicas: 2
      fullyLabeledReplicas: 2
      labels:
        app: web
        pod-template-hash: "#2"
        tier: front
      observedGeneration: 2
      owners:
        - Deployment/web
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 1 to 0"
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 2 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 0 to 1"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#2 from 1 to 2"
      - "ReplicaSet/web-#1 SuccessfulDelete: Deleted pod: web-#1-* (2 times)"
      - "ReplicaSet/web-#2 SuccessfulCreate: Created pod: web-#2-* (2 times)"
