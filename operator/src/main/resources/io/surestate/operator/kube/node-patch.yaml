metadata:
  resourceVersion: ${resourceVersion}
spec:
  unschedulable: ${unschedulable}
