# One address for all API servers. Their certificates must have it as a SAN.
apiVersion: v1
kind: Service
metadata:
  name: api-server
  namespace: metallb-system
  annotations:
    metallb.io/endpoints-from: default/kubernetes
    metallb.io/loadBalancerIPs: 192.168.1.249
spec:
  type: LoadBalancer
  ports:
    - name: https
      port: 6443
