name=pg$TRIMAST_REPLICA
cat >"$name.yaml" <<YAML
scope: demo
name: $name
etcd3: { hosts: "$(echo "$ETCD_ENDPOINTS" | sed 's|http://||g')" }
restapi: { listen: "127.0.0.1:800$TRIMAST_REPLICA", connect_address: "127.0.0.1:800$TRIMAST_REPLICA" }
bootstrap:
  dcs: { ttl: 20, loop_wait: 2, retry_timeout: 9, postgresql: { use_pg_rewind: true } }
  initdb: [no-sync, { auth: trust }]
postgresql:
  listen: 127.0.0.1:543$TRIMAST_REPLICA
  connect_address: 127.0.0.1:543$TRIMAST_REPLICA
  data_dir: $PWD/$name
  bin_dir: $(pg_config --bindir)
  pgpass: $PWD/$name.pgpass
  parameters: { unix_socket_directories: $PWD }
  authentication: { superuser: { username: postgres }, replication: { username: replicator } }
YAML
HOME=$PWD exec setpriv --reuid postgres --regid postgres --init-groups patroni "$name.yaml"
