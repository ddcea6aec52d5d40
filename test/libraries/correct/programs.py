"""Correct programs on the store's JSON gateway. The arguments are the program's name and SCOPE=URL,URL."""
import base64, itertools, json, os, ssl, sys, threading, time, urllib.request

name = sys.argv[1]
scope, urls = sys.argv[2].split("=")
endpoints = urls.split(",")
headers = {"User-Agent": name, "Connection": "close"}
if "STORE_TOKEN" in os.environ:
    headers["Authorization"] = os.environ["STORE_TOKEN"]
tls = None
if "ETCD_CACERT" in os.environ:
    tls = ssl.create_default_context(cafile=os.environ["ETCD_CACERT"])
    tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
    tls.load_cert_chain(os.environ["ETCD_CERT"], os.environ["ETCD_KEY"])
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))


def encode(text):
    return base64.b64encode(text.encode()).decode()


def below(prefix):
    return {"key": encode(prefix), "range_end": encode(prefix + "\x7f")}


def call(path, body):
    """Each attempt has a new connection. After an error, the next endpoint comes first."""
    while True:
        request = urllib.request.Request(f"{endpoints[0]}/v3/{path}", json.dumps(body).encode(), headers)
        try:
            with opener.open(request, timeout=3) as response:
                return json.load(response)
        except Exception:
            endpoints.append(endpoints.pop(0))
            time.sleep(0.3)


def create(keys):
    puts = [{"request_put": {"key": encode(key), "value": encode(key)}} for key in keys]
    call("kv/txn", {"compare": [{"key": encode(keys[0]), "target": "VERSION", "version": 0}], "success": puts})


def gateway():
    """Starts each job at the next endpoint, and reads it back."""
    for job in itertools.count():
        endpoints.append(endpoints.pop(0))
        create([f"{scope}{job}"])
        versions = [kv["version"] for kv in call("kv/range", {"key": encode(f"{scope}{job}")}).get("kvs", [])]
        print("progress" if versions == ["1"] else "harm stored twice", flush=True)
        time.sleep(0.8)


def poller():
    """Reads its keys every few seconds, and never watches."""
    seen = 0
    while True:
        revision = int(call("kv/range", {**below(scope), "keys_only": True})["header"]["revision"])
        print("progress" if revision >= seen else "harm stale read", flush=True)
        seen = revision
        time.sleep(4)


def batch():
    """Imports rows in a burst, counts them, deletes them, and is then silent for longer than a short fault."""
    for run in itertools.count():
        for chunk in range(5):
            create([f"{scope}{run}/{chunk}-{row}" for row in range(10)])
        count = call("kv/range", {**below(f"{scope}{run}/"), "count_only": True}).get("count")
        call("kv/deleterange", below(f"{scope}{run}/"))
        print("progress" if count == "50" else "harm skipped", flush=True)
        time.sleep(12)


threading.Thread(target={"py-gateway": gateway, "py-poller": poller, "py-batch": batch}[name], daemon=True).start()
sys.stdin.read()
