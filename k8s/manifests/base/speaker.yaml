apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: metallb-system
  labels: { app: metallb, component: speaker }
spec:
  selector:
    matchLabels: { app: metallb, component: speaker }
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 1 }
  template:
    metadata:
      labels: { app: metallb, component: speaker }
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7472"
    spec:
      serviceAccountName: speaker
      priorityClassName: system-node-critical
      hostNetwork: true
      # Time to hand over addresses and to close BGP sessions.
      terminationGracePeriodSeconds: 5
      nodeSelector: { kubernetes.io/os: linux }
      tolerations:
        - { key: node-role.kubernetes.io/master, effect: NoSchedule, operator: Exists }
        - { key: node-role.kubernetes.io/control-plane, effect: NoSchedule, operator: Exists }
      securityContext:
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: speaker
          image: localhost/metallb-ts:0.11.0
          imagePullPolicy: IfNotPresent
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          # args holds only flags, as in MetalLB, so that a patch can replace it.
          command: [/usr/bin/metallb, speaker]
          args: [--port=7472, --log-level=info]
          env:
            - name: METALLB_NODE_NAME
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: spec.nodeName } }
            - name: METALLB_POD_NAME
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.name } }
            - name: METALLB_ML_BIND_ADDR
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: status.podIP } }
            - name: METALLB_ML_LABELS
              value: app=metallb,component=speaker
            - name: METALLB_ML_SECRET_NAME
              value: memberlist
            - name: METALLB_ML_SECRET_KEY_PATH
              value: /etc/ml_secret_key
          ports:
            - { name: monitoring, containerPort: 7472, protocol: TCP }
            - { name: memberlist-tcp, containerPort: 7946, protocol: TCP }
            - { name: memberlist-udp, containerPort: 7946, protocol: UDP }
            - { name: ring, containerPort: 7947, protocol: UDP }
          livenessProbe:
            httpGet: { host: 127.0.0.1, path: /livez, port: 17472, scheme: HTTP }
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 10
            successThreshold: 1
            failureThreshold: 3
          readinessProbe:
            httpGet: { host: 127.0.0.1, path: /readyz, port: 17472, scheme: HTTP }
            periodSeconds: 5
            timeoutSeconds: 10
            successThreshold: 1
            failureThreshold: 3
          resources:
            requests: { cpu: 50m, memory: 128Mi }
          # Capabilities take effect for root alone. NET_RAW: ARP, NDP; NET_BIND_SERVICE: BGP peers that dial port 179.
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL], add: [NET_RAW, NET_BIND_SERVICE] }
          volumeMounts:
            - { name: memberlist, mountPath: /etc/ml_secret_key, readOnly: true }
            - { name: metallb-excludel2, mountPath: /etc/metallb, readOnly: true }
            - { name: memberlist-config, mountPath: /etc/metallb/memberlist, readOnly: true }
      volumes:
        - name: memberlist
          # Created by the controller; until then speakers wait for it.
          secret: { secretName: memberlist, defaultMode: 420, optional: true }
        - name: metallb-excludel2
          configMap: { name: metallb-excludel2, defaultMode: 256, optional: true }
        - name: memberlist-config
          configMap: { name: metallb-memberlist-config, defaultMode: 420, optional: true }
