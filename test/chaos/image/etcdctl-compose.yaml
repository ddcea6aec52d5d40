# A compose file as they are written for etcd's image: etcdctl is the health check, and each further member adds itself.
x-member: &member
  image: trimast
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  environment:
    ETCD_DATA_DIR: /var/lib/etcd/data
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCDCTL_API: "3"
    JOIN: |
      until added=$$(etcdctl --endpoints m1:2379 member add "$$1" --peer-urls="http://$$1:2380"); do sleep 1; done
      set -a
      eval "ETCD_NAME=$${added#*ETCD_NAME=}"
      exec etcd --advertise-client-urls "http://$$1:2379"
  healthcheck:
    test: ["CMD", "etcdctl", "endpoint", "health"]
    interval: 30s
    timeout: 20s

services:
  m1:
    <<: *member
    command: etcd --name m1 --advertise-client-urls http://m1:2379 --initial-advertise-peer-urls http://m1:2380 --initial-cluster m1=http://m1:2380
  m2:
    <<: *member
    command: ["sh", "-c", 'eval "$$JOIN"', "sh", "m2"]
  m3:
    <<: *member
    command: ["sh", "-c", 'eval "$$JOIN"', "sh", "m3"]
