# Invalid objects of metallb.io are refused with the reason. While no controller answers, the API server stores them, and the
# controller rejects them later in events and in its ConfigurationState: objects can be installed in any order.
apiVersion: v1
kind: Service
metadata:
  name: metallb-webhook-service
  namespace: metallb-system
  labels: { app: metallb }
spec:
  # Speakers check a node by this Service's cluster IPs, in each family.
  ipFamilyPolicy: PreferDualStack
  selector: { app: metallb, component: controller }
  ports:
    - port: 443
      targetPort: 9443
      protocol: TCP
---
# The controller writes the certificate and renews it.
apiVersion: v1
kind: Secret
metadata:
  name: metallb-webhook-cert
  namespace: metallb-system
  labels: { app: metallb }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: metallb-webhook-configuration
  labels: { app: metallb }
webhooks:
  - name: bgppeersvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service:
        {
          name: metallb-webhook-service,
          namespace: metallb-system,
          path: /validate-metallb-io-v1beta2-bgppeer,
          port: 443,
        }
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1, v1beta2]
        operations: [CREATE, UPDATE]
        resources: [bgppeers]
        scope: "*"
  - name: ipaddresspoolvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service:
        {
          name: metallb-webhook-service,
          namespace: metallb-system,
          path: /validate-metallb-io-v1beta1-ipaddresspool,
          port: 443,
        }
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [ipaddresspools]
        scope: "*"
  - name: bgpadvertisementvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service:
        {
          name: metallb-webhook-service,
          namespace: metallb-system,
          path: /validate-metallb-io-v1beta1-bgpadvertisement,
          port: 443,
        }
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE]
        resources: [bgpadvertisements]
        scope: "*"
  - name: communityvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service:
        {
          name: metallb-webhook-service,
          namespace: metallb-system,
          path: /validate-metallb-io-v1beta1-community,
          port: 443,
        }
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [communities]
        scope: "*"
  - name: bfdprofilevalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service:
        {
          name: metallb-webhook-service,
          namespace: metallb-system,
          path: /validate-metallb-io-v1beta1-bfdprofile,
          port: 443,
        }
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [bfdprofiles]
        scope: "*"
  - name: l2advertisementvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service:
        {
          name: metallb-webhook-service,
          namespace: metallb-system,
          path: /validate-metallb-io-v1beta1-l2advertisement,
          port: 443,
        }
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE]
        resources: [l2advertisements]
        scope: "*"
