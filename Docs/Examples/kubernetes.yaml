# A group of three with certificates; the image is that of the Containerfile. The certificates name
# the pod, the Service and, for a forwarded port, localhost. Put your namespace for "default".
#
#   aionctl certs ca
#   for i in 0 1 2; do
#     aionctl certs replica aiond-$i --host aiond-$i.aiond --host aiond --host aiond.default.svc \
#       --host aiond.default.svc.cluster.local --host localhost
#   done
#   kubectl create secret generic aiond-certificates --from-file=certs/ca.pem \
#     $(for f in certs/replica-*; do echo --from-file=$f; done)
#   kubectl apply --filename kubernetes.yaml
#   kubectl exec aiond-0 -- aionctl status
#
# Clients in other namespaces cannot resolve the members' addresses, and need --relay.
#
# To upgrade, or after any other change of this file, apply it and restart the pods like this. Each
# waits until all three are ready:
#
#   for i in 2 1 0; do
#     until kubectl wait --for=condition=Ready pod/aiond-0 pod/aiond-1 pod/aiond-2; do sleep 1; done
#     kubectl delete pod aiond-$i
#   done
#
# After `aionctl certs renew --all`, replace the secret, wait until the members have its files (a
# minute or two), and have each read them: kubectl exec aiond-0 -- sh -c 'kill -HUP 1'
#
# A pod that has lost its volume replaces its former member by itself, while the other two run. To
# replace a member by hand, first check that `aionctl members` shows the other two as up. Only then
# delete its claim and its pod.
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
      containers:
        - name: aiond
          image: aiond:0.6.0
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: AIOND_DATA, value: /var/lib/aiond/data }
            - { name: AIOND_NAME, value: $(POD) }
            - { name: AIOND_LISTEN, value: "0.0.0.0:7400" }
            - { name: AIOND_ADVERTISE, value: "$(POD).aiond:7400" }
            - { name: AIOND_HTTP, value: "0.0.0.0:7480" }
            - { name: AIONDB_SHARDING_ENABLED, value: "true" }
            - { name: AIONDB_SHARDING_LEADERSHIP_PACED, value: "true" }
            - { name: AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES, value: zone }
            - { name: AIOND_TLS_CERTIFICATE, value: /certificates/replica-$(POD).pem }
            - { name: AIOND_TLS_KEY, value: /certificates/replica-$(POD).key }
            - { name: AIOND_TLS_AUTHORITY, value: /certificates/ca.pem }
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
              # A pod is a founder until the group refuses its directory (76), as after the loss of
              # its volume. The refused directory stays, as the mark that this pod has to join.
              if [ ! -e "$AIOND_DATA.refused" ]; then
                aiond --initial-cluster=aiond-0=aiond-0.aiond:7400,aiond-1=aiond-1.aiond:7400,aiond-2=aiond-2.aiond:7400 &
                trap 'kill -TERM $!' TERM
                trap 'kill -HUP $!' HUP
                # A signal interrupts the wait.
                while wait $!; status=$?; kill -0 $! 2>/dev/null; do :; done
                [ $status = 76 ] || exit $status
                trap exit TERM
                mv "$AIOND_DATA" "$AIOND_DATA.refused" || exit
              fi
              # If the former member is not removed, the group refuses the join, and the next start
              # tries again.
              [ -e "$AIOND_DATA/identity" ] || aionctl members remove "$POD"
              exec aiond --join="$AIONCTL_SERVERS"
          ports:
            - { name: members, containerPort: 7400 }
            - { name: pages, containerPort: 7480 }
          livenessProbe:
            httpGet: { path: /healthz, port: pages, scheme: HTTPS }
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: pages, scheme: HTTPS }
            periodSeconds: 5
          volumeMounts:
            - { name: data, mountPath: /var/lib/aiond }
            - { name: certificates, mountPath: /certificates, readOnly: true }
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
