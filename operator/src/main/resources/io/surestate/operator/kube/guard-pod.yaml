apiVersion: v1
kind: Pod
metadata:
  name: ${name}
  labels: ${labels}
spec:
  nodeName: ${node}
  automountServiceAccountToken: false
  enableServiceLinks: false
  imagePullSecrets: ${imagePullSecrets}
  # If the kubelet evicted it under pressure, kubectl drain would not wait for the node's tasks.
  priorityClassName: system-node-critical
  terminationGracePeriodSeconds: 1
  tolerations:
    - operator: Exists
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: guard
      image: ${image}
      command: [sleep, infinity]
      resources:
        requests: {cpu: 1m, memory: 8Mi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
