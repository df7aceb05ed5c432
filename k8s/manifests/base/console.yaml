# For an Ingress or a Gateway. Its port has the console alone, without /metrics.
apiVersion: v1
kind: Service
metadata:
  name: metallb-console
  namespace: metallb-system
  labels: { app: metallb, component: console }
spec:
  type: ClusterIP
  selector: { app: metallb, component: controller }
  ports:
    - { name: http, port: 80, targetPort: console, appProtocol: http, protocol: TCP }
