# Three members and a gateway. A member never formats itself: ops/README.md has the commands, also for the keys.
# No public registry has the image: build it with ops/Dockerfile, and load it into each node.
apiVersion: v1
kind: ConfigMap
metadata: { name: balsa }
data:
  # Your cluster's id, made once with `openssl rand -hex 8`.
  BALSA_CLUSTER_ID: "8f0c9a3b5d17e642"
  BALSA_CLUSTER: balsa-1:7000,balsa-2:7000,balsa-3:7000
---
# A pod gets a new address with each start. Its service keeps one.
apiVersion: v1
kind: Service
metadata: { name: balsa-1 }
spec:
  selector: { statefulset.kubernetes.io/pod-name: balsa-1 }
  publishNotReadyAddresses: true
  ports: [{ port: 7000, protocol: UDP }]
---
apiVersion: v1
kind: Service
metadata: { name: balsa-2 }
spec:
  selector: { statefulset.kubernetes.io/pod-name: balsa-2 }
  publishNotReadyAddresses: true
  ports: [{ port: 7000, protocol: UDP }]
---
apiVersion: v1
kind: Service
metadata: { name: balsa-3 }
spec:
  selector: { statefulset.kubernetes.io/pod-name: balsa-3 }
  publishNotReadyAddresses: true
  ports: [{ port: 7000, protocol: UDP }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: balsa }
spec:
  replicas: 3
  ordinals: { start: 1 }
  podManagementPolicy: Parallel
  serviceName: balsa
  selector: { matchLabels: { app: balsa } }
  template:
    metadata: { labels: { app: balsa } }
    spec:
      securityContext: { fsGroup: 1000 }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app: balsa } }
      initContainers:
        - name: flash
          image: localhost/balsa:local
          imagePullPolicy: Never
          command: [sh, -c, 'until [ -e "/data/${HOSTNAME##*-}.flash" ]; do sleep 1; done']
          volumeMounts: [{ name: data, mountPath: /data }, { name: key, mountPath: /keys, readOnly: true }]
      containers:
        - name: member
          image: localhost/balsa:local
          imagePullPolicy: Never
          command: [sh, -c, 'id=${HOSTNAME##*-}; exec balsa serve --id "$id" --data /data --peers "$id=0.0.0.0:7000"']
          # A member is ready if it serves a linearizable read, here of a key that does not exist. An update waits for that.
          readinessProbe:
            exec:
              command:
                - sh
                - -c
                - >-
                  id=${HOSTNAME##*-};
                  balsa get balsa/nothing --follower --from "$id" --cluster "$id=127.0.0.1:7000"
                  --secret-file /keys/cluster.key --timeout 5000 2>&1 | grep KEY_NOT_FOUND
            periodSeconds: 20
            timeoutSeconds: 15
          # For the probe, and the commands that you type in this container.
          envFrom: [{ configMapRef: { name: balsa } }]
          ports: [{ containerPort: 7000, protocol: UDP }]
          volumeMounts: [{ name: data, mountPath: /data }, { name: key, mountPath: /keys, readOnly: true }]
      volumes: [{ name: key, secret: { secretName: balsa-cluster-key } }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 64Mi } } }
---
# Draining the nodes of Kubernetes must leave a majority.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: balsa }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: balsa } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: balsa-gateway }
spec:
  replicas: 2
  selector: { matchLabels: { app: balsa-gateway } }
  template:
    metadata: { labels: { app: balsa-gateway } }
    spec:
      containers:
        - name: gateway
          image: localhost/balsa:local
          imagePullPolicy: Never
          args:
            - gateway
            - --listen=0.0.0.0:2379
            - --listen-metrics=0.0.0.0:2381
            # Clients such as Patroni go on at this address.
            - --advertise-client-urls=http://balsa-gateway.$(NAMESPACE).svc:2379
          envFrom: [{ configMapRef: { name: balsa } }]
          env:
            # Each caller has the rights of this key: a client's, which may only read and write.
            - { name: BALSA_SECRET_FILE, value: /keys/gateway.key }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
          volumeMounts: [{ name: key, mountPath: /keys, readOnly: true }]
          ports: [{ containerPort: 2379 }, { containerPort: 2381 }]
          readinessProbe: { httpGet: { path: /ready, port: 2381 }, timeoutSeconds: 3 }
      volumes: [{ name: key, secret: { secretName: balsa-gateway-key } }]
---
apiVersion: v1
kind: Service
metadata: { name: balsa-gateway }
spec:
  selector: { app: balsa-gateway }
  ports: [{ name: etcd, port: 2379 }]
---
# Without a majority no gateway is ready, and that is when the alerts need the metrics.
apiVersion: v1
kind: Service
metadata: { name: balsa-metrics }
spec:
  selector: { app: balsa-gateway }
  publishNotReadyAddresses: true
  ports: [{ name: metrics, port: 2381 }]
---
# The gateway has no TLS, so only pods with this label may use it. Every pod may read the metrics.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: balsa-gateway }
spec:
  podSelector: { matchLabels: { app: balsa-gateway } }
  ingress:
    - from: [{ podSelector: { matchLabels: { balsa-client: "true" } } }]
      ports: [{ port: 2379 }]
    - ports: [{ port: 2381 }]
