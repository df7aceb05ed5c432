# kubectl apply -k k8s/manifests/with-net-admin. The speakers get the capability NET_ADMIN: they keep connections when an
# address moves, and count traffic (docs/connections.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../native
patches:
  - target: { kind: DaemonSet, name: speaker }
    path: net_admin.yaml
