# OperatorIT fails if the operator is refused a request, or never uses one of these permissions.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: surestate-operator
  namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: surestate-operator
  namespace: {{ .Release.Namespace }}
rules:
  - apiGroups: [surestate.io]
    resources: [surestateclusters]
    verbs: [get, list, watch]
  - apiGroups: [surestate.io]
    resources: [surestateclusters/status]
    verbs: [patch]
  {{- range list "jobs" "secrets" "tenants" "reservations" "settings" "tokens" "attestations" "budgets" "fabricpools" "pools" "regions" "accesses" "users" "jobclasses" }}
  - apiGroups: [surestate.io]
    resources: [surestate{{ . }}]
    verbs: [list, watch, patch]
  - apiGroups: [surestate.io]
    resources: [surestate{{ . }}/status]
    verbs: [patch]
  {{- end }}
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [""]
    resources: [services]
    verbs: [create, patch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list, patch, delete]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, create, patch]
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create, patch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    # The operator SDK does not start without update, although it never sends one.
    verbs: [get, create, patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: surestate-operator
  namespace: {{ .Release.Namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: surestate-operator}
subjects:
  - {kind: ServiceAccount, name: surestate-operator, namespace: {{ .Release.Namespace | quote }}}
---
# Drains concern nodes, and the pods of all namespaces on them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: surestate-operator-{{ .Release.Namespace }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch, patch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: surestate-operator-{{ .Release.Namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: surestate-operator-{{ .Release.Namespace }}}
subjects:
  - {kind: ServiceAccount, name: surestate-operator, namespace: {{ .Release.Namespace | quote }}}
