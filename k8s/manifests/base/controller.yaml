apiVersion: apps/v1
kind: Deployment
metadata:
  name: controller
  namespace: metallb-system
  labels: { app: metallb, component: controller }
spec:
  revisionHistoryLimit: 3
  selector:
    matchLabels: { app: metallb, component: controller }
  # The new controller is ready before the old one stops; a Lease decides which of them leads.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  template:
    metadata:
      labels: { app: metallb, component: controller }
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7472"
    spec:
      serviceAccountName: controller
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 10
      nodeSelector: { kubernetes.io/os: linux }
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        fsGroup: 65534
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: controller
          image: localhost/metallb-ts:0.3.0
          # args holds only flags, as in MetalLB, so that a patch can replace it.
          command: [/usr/bin/metallb, controller]
          args: [--port=7472, --log-level=info]
          env:
            - name: METALLB_POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: METALLB_ML_SECRET_NAME
              value: memberlist
            - name: METALLB_DEPLOYMENT
              value: controller
            - name: METALLB_ML_LABELS
              value: app=metallb,component=speaker
            - name: METALLB_CONSOLE_PORT
              value: "7480"
          ports:
            - { name: monitoring, containerPort: 7472 }
            - { name: console, containerPort: 7480 }
            - { name: webhook-server, containerPort: 9443 }
            - { name: probes, containerPort: 17472 }
          livenessProbe:
            httpGet: { path: /livez, port: probes }
            initialDelaySeconds: 10
            periodSeconds: 10
            failureThreshold: 3
          readinessProbe:
            httpGet: { path: /readyz, port: probes }
            periodSeconds: 5
            failureThreshold: 3
          resources:
            requests: { cpu: 50m, memory: 128Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          # Used with --disable-cert-rotation only.
          volumeMounts:
            - { name: cert, mountPath: /tmp/k8s-webhook-server/serving-certs, readOnly: true }
      volumes:
        - name: cert
          secret: { secretName: metallb-webhook-cert, defaultMode: 420 }
