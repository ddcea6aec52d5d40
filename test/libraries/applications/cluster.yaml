apiVersion: trimast.dev/v1alpha1
kind: Cluster
metadata:
  name: applications
spec:
  allowedUsers: ["*"]
  masters:
    - { name: m1, client: "127.0.0.1:12379", peer: "127.0.0.1:12380" }
    - { name: m2, client: "127.0.0.1:22379", peer: "127.0.0.1:22380" }
    - { name: m3, client: "127.0.0.1:32379", peer: "127.0.0.1:32380" }
