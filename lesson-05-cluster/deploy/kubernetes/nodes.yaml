# The nodes: the pods raft-1 to raft-3 run node-1 to node-3. Needs Kubernetes 1.28 or later.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft
spec:
  serviceName: raft-nodes
  replicas: 3
  ordinals:
    start: 1
  # The default starts a pod only when the one before it is ready. After a power failure, the first
  # node would wait forever for a majority.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: raft}
  template:
    metadata:
      labels: {app.kubernetes.io/name: raft}
    spec:
      # No machine runs two nodes while another one runs none. A tainted machine counts too, so two
      # workers beside a control plane are not enough. ../README.md says what to do then.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          # nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {app.kubernetes.io/name: raft}
      # The preStop hook takes 5 s, and a node stops within its stop-timeout.
      # This period is enough for an election timeout of up to 1 s.
      terminationGracePeriodSeconds: 35
      automountServiceAccountToken: false
      enableServiceLinks: false # They would add variables such as RAFT_PORT.
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001 # may write to the volume, and read the certificates
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: node
          image: raft-lessons
          env:
            - name: RAFT_FORCE_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: RAFT_ADVERTISED_ADDRESS
              value: $(POD_NAME).raft-nodes
            - name: RAFT_TLS__CERTIFICATE_FILE
              value: /certs/node-$(RAFT_FORCE_NODE_ID).pem
            - name: RAFT_TLS__KEY_FILE
              value: /certs/node-$(RAFT_FORCE_NODE_ID)-key.pem
          envFrom:
            - configMapRef:
                name: raft-settings
            - secretRef:
                name: raft-s3
          ports:
            - name: ingress
              containerPort: 8080
            - name: admin
              containerPort: 9070
            - name: node
              containerPort: 5122
          # Clients are still sent to this pod for a moment after Kubernetes has begun to stop it.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          # A node with a large log needs some time until it answers.
          startupProbe:
            httpGet: {path: /health, port: admin, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health, port: admin, scheme: HTTPS}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: "/health?ready", port: admin, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 2048Mi}
            # There is no CPU limit, because a throttled node sends its heartbeats too late.
            limits: {memory: 2048Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: certs, mountPath: /certs, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: certs
          secret:
            secretName: raft-certs
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
---
# Gives each pod a DNS name that stays the same: raft-1.raft-nodes.
apiVersion: v1
kind: Service
metadata:
  name: raft-nodes
spec:
  clusterIP: None
  # Nodes must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: raft}
  ports:
    - {name: node, port: 5122}
    - {name: admin, port: 9070}
---
# While Kubernetes drains machines, at most one node stops at a time. So a majority stays.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: raft}
