# Three nodes of malla. How to use it: docs/deploy/kubernetes.md
apiVersion: v1
kind: Service
metadata:
  name: malla
  labels: {app: malla}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local    # preserves the client's IP address
  selector: {app: malla}
  ports:    # a node serves HTTP and HTTPS on the same port
    - {name: http, port: 80, targetPort: http}
    - {name: https, port: 443, targetPort: http}
---
# Nodes find each other by this name. It includes pods that are not ready, because they only become ready after they have met.
apiVersion: v1
kind: Service
metadata:
  name: malla-nodes
  labels: {app: malla}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: malla}
  ports:
    - {name: gossip, port: 7946, targetPort: gossip}
    - {name: gossip-udp, port: 7946, targetPort: gossip-udp, protocol: UDP}
    - {name: peer, port: 7947, targetPort: peer}
---
# Drain only one of these pods at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: malla
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: malla}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: malla
  labels: {app: malla}
spec:
  serviceName: malla-nodes
  replicas: 3
  # All pods start at once, because they wait for each other. An update still replaces them one at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app: malla}
  template:
    metadata:
      labels: {app: malla}
    spec:
      terminationGracePeriodSeconds: 45
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway    # DoNotSchedule: never two on one machine
          labelSelector:
            matchLabels: {app: malla}
      containers:
        - name: malla
          image: registry.example.org/malla:1.0.0
          env:
            - {name: MALLA_BOOTSTRAP_EXPECT, value: "3"}
            - {name: MALLA_JOIN, value: "malla-nodes:7946"}
            - {name: MALLA_SIGNUP, value: invite}
            # The address that users open; with port-forward, http://localhost:8000. The setup link starts with it.
            - {name: MALLA_PUBLIC_URL, value: "https://media.example.org"}
            - {name: MALLA_TLS_DOMAIN, value: ""}    # media.example.org
            - name: MALLA_SECRET
              valueFrom:
                secretKeyRef: {name: malla, key: secret}
          ports:
            - {name: http, containerPort: 8000}
            - {name: gossip, containerPort: 7946}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
            - {name: peer, containerPort: 7947}
          # The probes run inside the pod, so they need no certificate. An upgrade waits until the new pod accepts changes. If a pod
          # later loses the majority, it stays ready and keeps serving existing files until the cut-off.
          startupProbe:
            exec: {command: [malla, health, --ready]}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1800    # one hour: the other pods may still be starting
          readinessProbe:
            exec: {command: [malla, health]}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:    # keep serving until all load balancers know that the pod is stopping
              exec: {command: [sleep, "15"]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
