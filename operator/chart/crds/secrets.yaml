apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatesecrets.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateSecret, plural: surestatesecrets, categories: [surestate]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Cluster, type: string, jsonPath: .spec.clusterName}
        - {name: Synced, type: string, jsonPath: '.status.conditions[?(@.type=="Synced")].status'}
        - {name: Message, type: string, jsonPath: '.status.conditions[?(@.type=="Synced")].message'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A secret of a tenant, copied from a Kubernetes Secret.
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [clusterName, secretName]
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                secretName:
                  description: A Secret in this namespace with the label surestate.io/shared=true.
                  type: string
                  pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$'
                tenant:
                  type: string
                  default: default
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
