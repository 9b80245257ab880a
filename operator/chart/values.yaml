# The repository to which you have pushed the image. The operator, servers and agents all use it. Required.
image: ""
# Secrets for the operator's own pod, as [{name: NAME}]. A SurestateCluster has a field of the same name.
imagePullSecrets: []
# The DNS domain of the Kubernetes cluster. It is part of the servers' addresses, so it cannot be changed later.
clusterDomain: cluster.local
resources:
  requests: {cpu: 100m, memory: 512Mi}
nodeSelector: {}
tolerations: []
