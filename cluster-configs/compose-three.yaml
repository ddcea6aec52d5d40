# Three members of the store, each in its own container. The cluster tolerates one failure. See docs/setup/image.md.
#
#   docker build -t trimast .
#   docker compose -f cluster-configs/compose-three.yaml up --detach
#
# The store has no password, so its ports are published on 127.0.0.1 only.
name: trimast-three

x-member: &member
  image: ${TRIMAST_IMAGE:-trimast}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  environment:
    ETCD_DATA_DIR: /var/lib/etcd/data
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380
    ETCD_INITIAL_CLUSTER_TOKEN: trimast-three

services:
  m1:
    <<: *member
    command: etcd --name m1 --advertise-client-urls http://m1:2379 --initial-advertise-peer-urls http://m1:2380
    ports: ["127.0.0.1:${M1_PORT:-2379}:2379"]
    volumes: ["m1:/var/lib/etcd"]
  m2:
    <<: *member
    command: etcd --name m2 --advertise-client-urls http://m2:2379 --initial-advertise-peer-urls http://m2:2380
    ports: ["127.0.0.1:${M2_PORT:-22379}:2379"]
    volumes: ["m2:/var/lib/etcd"]
  m3:
    <<: *member
    command: etcd --name m3 --advertise-client-urls http://m3:2379 --initial-advertise-peer-urls http://m3:2380
    ports: ["127.0.0.1:${M3_PORT:-32379}:2379"]
    volumes: ["m3:/var/lib/etcd"]

volumes:
  m1:
  m2:
  m3:
