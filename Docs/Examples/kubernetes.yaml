# A group of three with the settings of the production checklist; the image is that of the
# Containerfile. Its command lines are tested as plain processes. No Kubernetes cluster has run it.
#
# BOOTSTRAP. The certificates name the pod, the Service and, for a forwarded port, localhost. Put
# your namespace for "default". A pod without data waits in its init container, "prepare".
#
#   aionctl certs ca
#   for i in 0 1 2; do
#     aionctl certs replica aiond-$i --host aiond-$i.aiond --host aiond --host aiond.default.svc \
#       --host aiond.default.svc.cluster.local --host localhost
#   done
#   kubectl create secret generic aiond-certificates --from-file=certs/ca.pem \
#     --from-file=certs/revoked.txt $(for f in certs/replica-*; do echo --from-file=$f; done)
#   kubectl apply --filename kubernetes.yaml
#   for i in 0 1 2; do until kubectl exec aiond-$i -c prepare -- true; do sleep 1; done; done
#   for i in 0 1 2; do kubectl exec aiond-$i -c prepare -- aiond bootstrap; done
#   until kubectl exec aiond-0 -c aiond -- aionctl status --check; do sleep 1; done
#
# Clients in other namespaces cannot resolve the members' addresses, and need --relay.
# To renew or revoke a certificate, replace the secret. The members follow its files.
# Security.md shows the volume for cert-manager, which has a Secret for each certificate.
#
# MONITORING. The alerts expect the Prometheus job "aiond". A ServiceMonitor for the port "pages" of
# the Service below gives that name. In a PodMonitor, add the relabelling
# { targetLabel: job, replacement: aiond }; a scrape_config spells the first key target_label.
#
# UPGRADE, or any other change of this file: apply it, and restart the pods like this. Each waits
# until all three are ready. Keep the order: while a pod lacks a claim of this file, Kubernetes
# creates none with a higher number.
#
#   for i in 0 1 2; do
#     until kubectl wait --for=condition=Ready pod/aiond-0 pod/aiond-1 pod/aiond-2; do sleep 1; done
#     kubectl delete pod aiond-$i
#   done
#
# Kubernetes adds no claim to a StatefulSet. If yours lacks "backups", first add revoked.txt to the
# secret, and run: kubectl delete statefulset aiond --cascade=orphan
#
# REPLACE A MEMBER. A pod that has lost its volume does that by itself, while the other two run. To
# do it by hand, check that `aionctl members` shows the other two as up. Only then delete the pod
# and its claim "data".
#
# DISASTER RECOVERY. Stop all pods. Give SET_ASIDE below a new name, such as today's date, and apply
# this file. Restore in one pod, which takes the newest of its data and its backups; the others then
# join by themselves. Go on with step 4 in Docs/Operating/Backup.md. To choose the pod, compare what
# `aionlog /var/lib/aiond/data` says in each: take the highest term, and then the highest entry.
#
#   kubectl scale statefulset aiond --replicas=0
#   kubectl wait --for=delete pod --selector app=aiond
#   kubectl apply --filename kubernetes.yaml
#   until kubectl exec aiond-0 -c prepare -- true; do sleep 1; done
#   kubectl exec aiond-0 -c prepare -- aiond restore --set-aside
apiVersion: v1
kind: Service
metadata:
  name: aiond
  labels: { app: aiond }
spec:
  clusterIP: None
  # Members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: aiond }
  ports:
    - { name: members, port: 7400 }
    - { name: pages, port: 7480 }
    - { name: api, port: 7481 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: aiond
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: aiond }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: aiond
spec:
  serviceName: aiond
  replicas: 3
  # The founders must all be up together once.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update may stop a pod while another one is down.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: aiond }
  template:
    metadata:
      labels: { app: aiond }
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: aiond }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: aiond }
      initContainers:
        - name: prepare
          image: &image aiond:0.10.0
          securityContext: &restricted
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          # A pod without a request is the first to be evicted. Install.md has the sizes.
          resources: &resources
            requests: { cpu: 500m, memory: 1Gi }
          env: &settings
            # With a new name, no pod starts on its old data again: it sets that aside, once, and joins.
            - { name: SET_ASIDE, value: "" }
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            # Pods have this label from Kubernetes 1.35 on. Before, the zone stays unknown.
            - name: AIOND_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - { name: AIOND_DATA, value: /var/lib/aiond/data }
            - { name: AIOND_MUST_EXIST, value: "true" }
            - { name: AIOND_NAME, value: $(POD) }
            - name: AIOND_INITIAL_CLUSTER
              value: aiond-0=aiond-0.aiond:7400,aiond-1=aiond-1.aiond:7400,aiond-2=aiond-2.aiond:7400
            - { name: AIOND_LISTEN, value: "0.0.0.0:7400" }
            - { name: AIOND_ADVERTISE, value: "$(POD).aiond:7400" }
            - { name: AIOND_HTTP, value: "0.0.0.0:7480" }
            - { name: AIOND_API, value: "0.0.0.0:7481" }
            - { name: AIOND_BACKUP_FOLDER, value: /backups }
            - { name: AIOND_LOG_HISTORY, value: 1GiB }
            - { name: AIONDB_SHARDING_ENABLED, value: "true" }
            - { name: AIONDB_SHARDING_LEADERSHIP_PACED, value: "true" }
            - { name: AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES, value: zone }
            - { name: AIOND_TLS_CERTIFICATE, value: /certificates/replica-$(POD).pem }
            - { name: AIOND_TLS_KEY, value: /certificates/replica-$(POD).key }
            - { name: AIOND_TLS_AUTHORITY, value: /certificates/ca.pem }
            - { name: AIOND_TLS_REVOKED, value: /certificates/revoked.txt }
            # For aionctl in the container; a member's certificate is an admin's.
            - name: AIONCTL_SERVERS
              value: aiond-0.aiond:7400,aiond-1.aiond:7400,aiond-2.aiond:7400
            - { name: AIONCTL_CERTIFICATE, value: $(AIOND_TLS_CERTIFICATE) }
            - { name: AIONCTL_KEY, value: $(AIOND_TLS_KEY) }
            - { name: AIONCTL_AUTHORITY, value: $(AIOND_TLS_AUTHORITY) }
          command:
            - sh
            - -c
            - |
              trap 'exit 143' TERM
              # Without a group, only an operator's bootstrap or restore ends this.
              until aiond join --set-aside-once "$SET_ASIDE" --join-patience 3s; do sleep 2; done
              # The end of this container would kill such a command.
              while grep -qsx aiond /proc/[0-9]*/comm; do sleep 1; done
          volumeMounts: &mounts
            - { name: data, mountPath: /var/lib/aiond }
            - { name: backups, mountPath: /backups }
            - { name: certificates, mountPath: /certificates, readOnly: true }
      containers:
        - name: aiond
          image: *image
          securityContext: *restricted
          resources: *resources
          env: *settings
          ports:
            - { name: members, containerPort: 7400 }
            - { name: pages, containerPort: 7480 }
            - { name: api, containerPort: 7481 }
          livenessProbe:
            httpGet: { path: /healthz, port: pages, scheme: HTTPS }
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: pages, scheme: HTTPS }
            periodSeconds: 5
          volumeMounts: *mounts
      volumes:
        - name: certificates
          secret: { secretName: aiond-certificates, defaultMode: 0440 }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
    # Best of a storage class that does not fail together with the data.
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
