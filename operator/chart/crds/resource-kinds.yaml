apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatetenants.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateTenant, plural: surestatetenants, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind tenant of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatereservations.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateReservation, plural: surestatereservations, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind reservation of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatesettings.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateSettings, plural: surestatesettings, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind settings of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatetokens.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateToken, plural: surestatetokens, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind token of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestateattestations.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateAttestation, plural: surestateattestations, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind attestation of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatebudgets.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateBudget, plural: surestatebudgets, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind budget of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatefabricpools.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateFabricPool, plural: surestatefabricpools, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind fabricpool of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatepools.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestatePool, plural: surestatepools, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind pool of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestateregions.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateRegion, plural: surestateregions, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind region of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestateaccesses.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateAccess, plural: surestateaccesses, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind access of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestateusers.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateUser, plural: surestateusers, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind user of ssctl apply.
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestatejobclasses.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateJobClass, plural: surestatejobclasses, categories: [surestate]}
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
          description: Beside clusterName, the spec has the keys of the kind jobclass of ssctl apply.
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
