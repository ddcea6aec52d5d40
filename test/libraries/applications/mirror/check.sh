# The destination has the keys of the source. The new keys expire during the next fault, which gives the mirror deletions to miss.
from() { etcdctl --endpoints "$ETCD_ENDPOINTS" "$@"; }
from put k/time "$(date +%s)" >/dev/null
from get --prefix k/ >source
etcdctl get --prefix k/ | diff source -
for ttl in 7 5 3; do from put "k/expiring-$$-$ttl" x --lease "$(from lease grant $ttl | cut -d' ' -f2)"; done
