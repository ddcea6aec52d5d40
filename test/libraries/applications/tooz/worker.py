"""Does long jobs under a lock. tooz takes one URL, so each worker has another master."""
import os
import time

from tooz import ToozError, coordination

replica = int(os.environ["TRIMAST_REPLICA"])
url = os.environ["ETCD_ENDPOINTS"].split(",")[replica - 1]
coordinator = coordination.get_coordinator(f"etcd3+{url}?api_version=v3&timeout=2&lock_timeout=6&membership_timeout=6", b"%d" % replica)
coordinator.start(start_heart=True)
while True:
    lock = coordinator.get_lock(b"job")
    try:
        lock.acquire()
    except ToozError as error:
        print(f"worker {replica} failed: {error!r}")
    else:
        for _ in range(45):
            with open("work", "a") as work:
                print(replica, file=work)
            time.sleep(1)
        # A failed release must end the process, because tooz would go on renewing the lock for ever.
        lock.release()
    time.sleep(2)
