{{- if not (regexMatch "^([^/@ ]+/)*[a-z0-9][-_.a-z0-9]*$" .Values.image) }}
{{- fail (printf "image: %s (expected: --set image=REGISTRY/surestate, without a scheme, tag or digest)" (default "absent" .Values.image)) }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: surestate-operator
  namespace: {{ .Release.Namespace }}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: surestate-operator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: surestate-operator}
    spec:
      serviceAccountName: surestate-operator
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: {{ printf "%s:%s" .Values.image .Chart.AppVersion | quote }}
          command: [surestate-operator]
          env:
            - {name: SURESTATE_IMAGE, value: {{ quote .Values.image }}}
            - {name: CLUSTER_DOMAIN, value: {{ quote .Values.clusterDomain }}}
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
