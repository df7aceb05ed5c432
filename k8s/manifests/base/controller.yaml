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
          image: localhost/metallb-ts:0.11.0
          imagePullPolicy: IfNotPresent
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          # args holds only flags, as in MetalLB, so that a patch can replace it.
          command: [/usr/bin/metallb, controller]
          args: [--port=7472, --log-level=info]
          env:
            - name: METALLB_POD_NAME
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.name } }
            - name: METALLB_ML_SECRET_NAME
              value: memberlist
            - name: METALLB_DEPLOYMENT
              value: controller
            - name: METALLB_ML_LABELS
              value: app=metallb,component=speaker
            - name: METALLB_CONSOLE_PORT
              value: "7480"
          ports:
            - { name: monitoring, containerPort: 7472, protocol: TCP }
            - { name: console, containerPort: 7480, protocol: TCP }
            - { name: webhook-server, containerPort: 9443, protocol: TCP }
            - { name: probes, containerPort: 17472, protocol: TCP }
          livenessProbe:
            httpGet: { path: /livez, port: probes, scheme: HTTP }
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 10
            successThreshold: 1
            failureThreshold: 3
          readinessProbe:
            httpGet: { path: /readyz, port: probes, scheme: HTTP }
            periodSeconds: 5
            timeoutSeconds: 10
            successThreshold: 1
            failureThreshold: 3
          resources:
            requests: { cpu: 50m, memory: 128Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            # Used with --disable-cert-rotation only.
            - { name: cert, mountPath: /tmp/k8s-webhook-server/serving-certs, readOnly: true }
            - { name: speaker-token, mountPath: /var/run/secrets/metallb/speakers, readOnly: true }
      volumes:
        # The Secret is optional, because the controller must start before it can replace a deleted one.
        - name: cert
          secret: { secretName: metallb-webhook-cert, defaultMode: 420, optional: true }
        # The controller shows this token to the speakers. The API server does not accept its audience.
        - name: speaker-token
          projected:
            defaultMode: 420
            sources:
              - serviceAccountToken: { audience: metallb-speakers, expirationSeconds: 3600, path: token }
