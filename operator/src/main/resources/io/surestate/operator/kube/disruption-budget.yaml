apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ${name}
  labels: ${labels}
spec:
  selector:
    matchLabels: ${labels}
