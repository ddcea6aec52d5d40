pods that are ready and those that are not:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: false
            serving: false
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: b
            namespace: $ns
            uid: <uid>
          zone: zone-*
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: ""
          port: 8080
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
          notReadyAddresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: b
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
  - EndpointSlice/s-*:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@2+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: false
            serving: false
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: b
            namespace: $ns
            uid: <uid>
          zone: zone-*
    Endpoints/s:
      subsets:
        - notReadyAddresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: b
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
      annotations: null
addresses are published before pods are ready:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: false
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: b
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: ""
          port: 8080
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: b
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
a service without an address and without ports:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
        of: s
        service.kubernetes.io/headless: ""
      owners:
        - Service/s
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
        of: s
        service.kubernetes.io/headless: ""
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
a pod that ends but still answers:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: ""
          port: 8080
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
  - EndpointSlice/s-*:
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: false
            serving: true
            terminating: true
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      annotations: null
    Endpoints/s:
      annotations: null
      subsets: null
a port of another name than the pod's:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: y
          port: 9
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
          ports:
            - name: y
              port: 9
              protocol: TCP
a service changes its selector and its ports:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: false
            serving: false
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: b
            namespace: $ns
            uid: <uid>
          zone: zone-*
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: ""
          port: 8080
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
          notReadyAddresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: b
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
  - EndpointSlice/s-*:
      annotations: null
      endpoints: null
      ports: null
    Endpoints/s:
      annotations: null
      subsets: null
  - {}
  - EndpointSlice/s-*: gone
    Endpoints/s: gone
addresses that a person wrote are mirrored:
  - {}
  - EndpointSlice/s-*:
      addressType: IPv4
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: false
        - addresses:
            - <ip>
          conditions:
            ready: true
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
        kubernetes.io/service-name: s
        of: s
      owners:
        - Endpoints/s
      ports:
        - name: ""
          port: 80
          protocol: TCP
    Endpoints/s:
      labels:
        of: s
      subsets:
        - addresses:
            - ip: <ip>
          notReadyAddresses:
            - ip: <ip>
          ports:
            - port: 80
              protocol: TCP
  - Endpoints/s:
      labels:
        endpointslice.kubernetes.io/skip-mirror: "true"
        of: s
    EndpointSlice/s-*: gone
addresses without a service are not mirrored:
  - Endpoints/s:
      subsets:
        - addresses:
            - ip: <ip>
          ports:
            - port: 80
              protocol: TCP
  - EndpointSlice/s-*:
      addressType: IPv4
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Endpoints/s
      ports:
        - name: ""
          port: 80
          protocol: TCP
  - EndpointSlice/s-*: gone
    Endpoints/s: gone
a service for callers of the same zone:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          hints:
            forZones:
              - name: zone-*
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          hints:
            forZones:
              - name: zone-*
          nodeName: node-*
          targetRef:
            kind: Pod
            name: b
            namespace: $ns
            uid: <uid>
          zone: zone-*
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          hints:
            forZones:
              - name: zone-*
          nodeName: node-*
          targetRef:
            kind: Pod
            name: c
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: ""
          port: 8080
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: b
                namespace: $ns
                uid: <uid>
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: c
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
a pod that is over has no address:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: ""
          port: 8080
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
  - EndpointSlice/s-*:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@2+0s"
      endpoints: null
      ports: null
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@2+0s"
      subsets: null
a pod with a name of its own:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          hostname: one
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
        service.kubernetes.io/headless: ""
      owners:
        - Service/s
      ports:
        - name: ""
          port: 8080
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
        service.kubernetes.io/headless: ""
      subsets:
        - addresses:
            - hostname: one
              ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
addresses of both families and without ports are mirrored:
  - EndpointSlice/s-*:
      - addressType: IPv4
        annotations:
          about: x
        endpoints:
          - addresses:
              - <ip>
            conditions:
              ready: true
            hostname: one
        labels:
          endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
          kubernetes.io/service-name: s
        owners:
          - Endpoints/s
      - addressType: IPv6
        annotations:
          about: x
        endpoints:
          - addresses:
              - fd00::1
            conditions:
              ready: true
        labels:
          endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
          kubernetes.io/service-name: s
        owners:
          - Endpoints/s
    Endpoints/s:
      annotations:
        about: x
      subsets:
        - addresses:
            - hostname: one
              ip: <ip>
            - ip: fd00::1
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        about: x
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Endpoints/s
      ports:
        - name: a
          port: 1
          protocol: TCP
        - name: b
          port: 2
          protocol: UDP
    Endpoints/s:
      subsets:
        - addresses:
            - ip: <ip>
          ports:
            - name: a
              port: 1
              protocol: TCP
            - name: b
              port: 2
              protocol: UDP
  - EndpointSlice/s-*:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      endpoints: null
      ports: null
    Endpoints/s:
      annotations:
        about: x
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets: null
a slice that a person deleted is made again:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: ""
          port: 8080
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
  - EndpointSlice/s-*:
      annotations: null
  - Endpoints/s:
      annotations: null
a port of a container that runs beside the others:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: ""
          port: 99
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
          ports:
            - port: 99
              protocol: TCP
a service that becomes a name elsewhere:
  - EndpointSlice/s-*:
      addressType: IPv4
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      endpoints:
        - addresses:
            - <ip>
          conditions:
            ready: true
            serving: true
            terminating: false
          nodeName: node-*
          targetRef:
            kind: Pod
            name: a
            namespace: $ns
            uid: <uid>
          zone: zone-*
      labels:
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
        kubernetes.io/service-name: s
      owners:
        - Service/s
      ports:
        - name: ""
          port: 8080
          protocol: TCP
    Endpoints/s:
      annotations:
        endpoints.kubernetes.io/last-change-trigger-time: "@1+0s"
      labels:
        endpoints.kubernetes.io/managed-by: endpoint-controller
      subsets:
        - addresses:
            - ip: <ip>
              nodeName: node-*
              targetRef:
                kind: Pod
                name: a
                namespace: $ns
                uid: <uid>
          ports:
            - port: 8080
              protocol: TCP
  - {}
