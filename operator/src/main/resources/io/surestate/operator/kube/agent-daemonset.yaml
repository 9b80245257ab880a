apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ${name}
  labels: ${versionLabels}
  annotations: ${annotations}
spec:
  minReadySeconds: 5
  selector:
    matchLabels: ${labels}
  template: ${template}
