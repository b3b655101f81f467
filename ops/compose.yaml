# Three members and a gateway. A member never formats itself: ops/README.md has the commands, also for the keys.
name: balsa

# Without the name of an image, Compose builds it and never pulls a stranger's.
x-balsa: &balsa
  build: { context: .., dockerfile: ops/Dockerfile }
  restart: unless-stopped

services:
  member1:
    <<: *balsa
    command: [serve, --id, "1", --data, /data, --peers, "1=0.0.0.0:7000"]
    volumes: ["flash1:/data"]
    # The members keep each other's addresses on their flash, so these never change.
    networks: { members: { ipv4_address: 172.30.77.11 } }
  member2:
    <<: *balsa
    command: [serve, --id, "2", --data, /data, --peers, "2=0.0.0.0:7000"]
    volumes: ["flash2:/data"]
    networks: { members: { ipv4_address: 172.30.77.12 } }
  member3:
    <<: *balsa
    command: [serve, --id, "3", --data, /data, --peers, "3=0.0.0.0:7000"]
    volumes: ["flash3:/data"]
    networks: { members: { ipv4_address: 172.30.77.13 } }
  gateway:
    <<: *balsa
    command:
      - gateway
      - --listen=0.0.0.0:2379
      - --listen-metrics=0.0.0.0:2381
      # Clients such as Patroni go on at this address. For clients in containers, write http://gateway:2379.
      - --advertise-client-urls=http://127.0.0.1:2379
    environment:
      BALSA_CLUSTER: 172.30.77.11:7000,172.30.77.12:7000,172.30.77.13:7000
      BALSA_CLUSTER_ID: ${BALSA_CLUSTER_ID:?put the id of the cluster into ops/.env, as ops/README.md shows}
      # Each caller has the rights of this key: a client's, which may only read and write.
      BALSA_SECRET_FILE: /data/gateway.key
    volumes: ["gateway:/data"]
    # It has no TLS, so only programs of this machine reach it.
    ports: ["127.0.0.1:2379:2379", "127.0.0.1:2381:2381"]
    networks: [members]

networks:
  members: { ipam: { config: [{ subnet: 172.30.77.0/24 }] } }

volumes:
  flash1:
  flash2:
  flash3:
  gateway:
