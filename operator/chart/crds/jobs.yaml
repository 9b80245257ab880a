apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatejobs.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateJob, plural: surestatejobs, categories: [surestate]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Cluster, type: string, jsonPath: .spec.clusterName}
        - {name: Synced, type: string, jsonPath: '.status.conditions[?(@.type=="Synced")].status'}
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Reason, type: string, jsonPath: .status.reason}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A job that is submitted once. Beside clusterName, the spec has the keys of a job file.
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [clusterName]
              x-kubernetes-preserve-unknown-fields: true
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type]
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      type: {type: string}
