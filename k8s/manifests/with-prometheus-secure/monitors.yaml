apiVersion: v1
kind: Service
metadata:
  name: controller-monitor-service
  namespace: metallb-system
  labels: { app: metallb, component: controller }
spec:
  clusterIP: None
  selector: { app: metallb, component: controller }
  ports:
    - { name: metricshttps, port: 9120, targetPort: metricshttps, protocol: TCP }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: controller-monitor
  namespace: metallb-system
  labels: { app: metallb, component: controller }
spec:
  selector:
    matchLabels: { app: metallb, component: controller }
  endpoints:
    - port: metricshttps
      scheme: https
      path: /metrics
      interval: 30s
      # Keeps the labels namespace and service of our series.
      honorLabels: true
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      # Each Pod has its own self-signed certificate; with --metrics-cert-dir, name its authority instead.
      tlsConfig: { insecureSkipVerify: true }
---
apiVersion: v1
kind: Service
metadata:
  name: speaker-monitor-service
  namespace: metallb-system
  labels: { app: metallb, component: speaker }
spec:
  clusterIP: None
  selector: { app: metallb, component: speaker }
  ports:
    - { name: metricshttps, port: 9120, targetPort: metricshttps, protocol: TCP }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: speaker-monitor
  namespace: metallb-system
  labels: { app: metallb, component: speaker }
spec:
  selector:
    matchLabels: { app: metallb, component: speaker }
  endpoints:
    - port: metricshttps
      scheme: https
      path: /metrics
      interval: 30s
      # Keeps the labels namespace and service of our series.
      honorLabels: true
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      # Each Pod has its own self-signed certificate; with --metrics-cert-dir, name its authority instead.
      tlsConfig: { insecureSkipVerify: true }
