# Convert-only nodes for a mesh in this cluster or elsewhere. How to use it: docs/deploy/kubernetes.md
apiVersion: apps/v1
kind: Deployment
metadata:
  name: malla-converter
  labels: {app: malla-converter}
spec:
  replicas: 2
  selector:
    matchLabels: {app: malla-converter}
  template:
    metadata:
      # Not app: malla, which the Services and the PodDisruptionBudget of the storing nodes select.
      labels: {app: malla-converter}
    spec:
      terminationGracePeriodSeconds: 30
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: malla
          image: registry.example.org/malla:1.0.0
          # A pod never comes back under the same name, so the mesh forgets it when it stops.
          args: [serve, --convert-only, --leave-on-stop]
          env:
            - name: MALLA_JOIN    # from malla nodes invite --convert-only
              valueFrom:
                secretKeyRef: {name: malla-converter, key: code}
          ports:    # only for /metrics: the node connects to the mesh, and needs no Service
            - {name: http, containerPort: 8000}
          startupProbe:
            exec: {command: [malla, health]}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          readinessProbe:    # ready while it is connected, so an update with a wrong code keeps the old pods
            exec: {command: [malla, health, --ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:    # also passes while the mesh is offline: the node reconnects by itself
            exec: {command: [malla, health]}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          resources:    # the node runs one task for each core of its limit
            requests: {cpu: "1", memory: 1Gi}
            limits: {cpu: "2", memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir: {}
