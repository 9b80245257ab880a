apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ${name}
  labels: ${dataLabels}
spec:
  replicas: ${replicas}
  serviceName: ${name}
  # No server is ready before a quorum runs, and the operator restarts the leader last.
  podManagementPolicy: Parallel
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: ${labels}
  template: ${template}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: ${dataLabels}
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: ${storageClassName}
        resources:
          requests:
            storage: ${size}
