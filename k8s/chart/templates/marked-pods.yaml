{{- /* Generated from k8s/manifests/marked-pods by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if and .Values.controller.enabled (include "metallb.marksDeadPods" .) }}
{{- if .Values.rbac.create }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "metallb.fullname" . }}-mark-dead-pods
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # During a rollout, a DaemonSet would delete a marked Pod.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [list]
  # A kubelet that renews its Lease lives.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "metallb.fullname" . }}-mark-dead-pods
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "metallb.fullname" . }}-mark-dead-pods
subjects:
  - kind: ServiceAccount
    name: {{ include "metallb.controller.serviceAccountName" . }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- if include "metallb.hasAdmissionPolicies" . }}
---
# The right to patch pods/status could also change a Pod's labels and addresses.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ include "metallb.fullname" . }}-mark-dead-pods
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  # GitOps tools compare this structure as a whole, so it states the API server's defaults.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods/status]
        operations: [UPDATE]
        scope: "*"
  matchConditions:
    - name: controller
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "metallb.controller.serviceAccountName" . }}'
  variables:
    - name: asked
      expression: >-
        oldObject.metadata.?annotations[?'metallb.io/mark-when-dead']
        .orValue(namespaceObject.metadata.?annotations[?'metallb.io/mark-when-dead'].orValue('unset'))
    - name: before
      expression: oldObject.status.conditions.filter(each, each.type == 'Ready')
    - name: after
      expression: object.status.conditions.filter(each, each.type == 'Ready')
    # Only a ready Pod gets the mark, and the reason goes with the mark. So the reason proves that the Pod was ready.
    - name: marks
      expression: >-
        variables.before.all(each, each.status == 'True') &&
        variables.after.all(each, each.status == 'False' && each.?reason.orValue('') == 'MetalLBNodeDead')
    - name: unmarks
      expression: >-
        variables.before.all(each, each.status == 'False' && each.?reason.orValue('') == 'MetalLBNodeDead') &&
        variables.after.all(each, each.status == 'True' && each.?reason.orValue('') != 'MetalLBNodeDead')
  validations:
    - message: the controller may not change a Pod's metadata
      expression: >-
        [object, oldObject].all(pod, dyn(pod.metadata).all(key, key == 'managedFields' ||
        dyn(object.metadata)[?key] == dyn(oldObject.metadata)[?key]))
    - message: the controller may change only a Pod's conditions
      expression: >-
        [object, oldObject].all(pod, dyn(pod.status).all(key, key == 'conditions' ||
        dyn(object.status)[?key] == dyn(oldObject.status)[?key]))
    - message: the controller may only set a ready Pod's condition Ready to False, with the reason MetalLBNodeDead, and undo that
      expression: >-
        object.status.conditions.map(each, each.type) == oldObject.status.conditions.map(each, each.type) &&
        object.status.conditions.filter(each, each.type != 'Ready') == oldObject.status.conditions.filter(each, each.type != 'Ready') &&
        (variables.marks || variables.unmarks)
    - message: the controller may undo a mark only if the Pod runs, is not being deleted, and its containers and readiness gates are ready
      expression: >-
        !variables.unmarks ||
        oldObject.status.phase == 'Running' && !has(oldObject.metadata.deletionTimestamp) &&
        (['ContainersReady'] + oldObject.spec.?readinessGates.orValue([]).map(gate, gate.conditionType))
        .all(needed, oldObject.status.conditions.exists(each, each.type == needed && each.status == 'True'))
    - message: the controller may mark only Pods that others can replace, or as metallb.io/mark-when-dead says
      expression: >-
        variables.unmarks ? true :
        variables.asked != 'unset' ? variables.asked.trim().lowerAscii() in ['true', 'yes', 'on', '1'] :
        oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind in ['ReplicaSet', 'DaemonSet']) &&
        !oldObject.spec.?volumes.orValue([]).exists(volume, has(volume.persistentVolumeClaim) || has(volume.ephemeral)) &&
        !oldObject.spec.containers.exists(container, container.?securityContext.?privileged.orValue(false))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ include "metallb.fullname" . }}-mark-dead-pods
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
spec:
  policyName: {{ include "metallb.fullname" . }}-mark-dead-pods
  validationActions: [Deny]
{{- end }}
{{- end }}
