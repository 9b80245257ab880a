{{- if contains "-gke" .Capabilities.KubeVersion.Version }}
# GKE admits pods of a system priority class, as the agents are, only in a namespace that has a quota for it.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: surestate-agents
  namespace: {{ .Release.Namespace }}
spec:
  hard:
    pods: 1M
  scopeSelector:
    matchExpressions:
      - scopeName: PriorityClass
        operator: In
        values: [system-node-critical]
{{- end }}
