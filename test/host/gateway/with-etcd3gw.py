"""Uses the gateway at a port through python3-etcd3gw with its default settings, and prints what it finds."""
import sys

import etcd3gw

client = etcd3gw.client(host="127.0.0.1", port=int(sys.argv[1]))
client.put("colour", "blue")
print("get", client.get("colour"))

events, cancel = client.watch("colour")
client.put("colour", "red")
client.delete("colour")
for _ in range(2):
    event = next(events)
    print("watch", event.get("type", "PUT"), event["kv"].get("value"))
cancel()

one, other = client.lock("printer", ttl=600), client.lock("printer", ttl=600)
print("lock", one.acquire(), other.acquire(), round(one.refresh(), -2))
print("unlock", one.release(), other.acquire())
print("members", len(client.members()))
