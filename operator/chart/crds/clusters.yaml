apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: surestateclusters.surestate.io
spec:
  group: surestate.io
  scope: Namespaced
  names: {kind: SurestateCluster, plural: surestateclusters, categories: [surestate]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Version, type: string, jsonPath: .status.version}
        - {name: Level, type: integer, jsonPath: .status.featureLevel}
        - {name: Servers, type: string, jsonPath: .status.servers}
        - {name: Agents, type: string, jsonPath: .status.agents}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: Surestate servers, and agents on the selected nodes.
          type: object
          required: [spec]
          x-kubernetes-validations:
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$')
              message: the name must have at most 30 lower-case letters, digits and hyphens, and start with a letter
          properties:
            spec:
              type: object
              required: [version]
              properties:
                version:
                  description: The version of servers and agents, which is also the tag of their image.
                  type: string
                image:
                  description: The repository of the image, without a tag. By default, that of the Helm chart.
                  type: string
                  maxLength: 255
                  x-kubernetes-validations:
                    - rule: self.matches('^([^/@ ]+/)*[a-z0-9][-_.a-z0-9]*$')
                      message: must be a repository without a scheme, tag or digest; spec.version is the tag
                imagePullSecrets:
                  type: array
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string}
                servers:
                  description: 3 or 5, or 1 for a trial.
                  type: integer
                  format: int32
                  enum: [1, 3, 5]
                  default: 3
                storage:
                  description: The volume of each server.
                  type: object
                  default: {}
                  properties:
                    size:
                      type: string
                      default: 20Gi
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).isGreaterThan(quantity('0'))
                          message: must be a positive quantity, such as 20Gi
                    className: {type: string}
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                raiseFeatureLevel:
                  description: Whether an upgrade ends by raising the feature level, which rules out a downgrade.
                  type: boolean
                  default: true
                certificateLifetime:
                  description: 1m to 1095d. A certificate is renewed after two thirds of it.
                  type: string
                  default: 365d
                altNames:
                  description: Further host names and addresses that the certificates of the servers cover.
                  type: array
                  maxItems: 32
                  items: {type: string, maxLength: 253, pattern: '^[-*.:a-z0-9]+$'}
                server:
                  type: object
                  properties:
                    config: {description: "Keys of surestated.yaml.", type: object, x-kubernetes-preserve-unknown-fields: true}
                    podTemplate:
                      description: Merged into the pod template, whose container is named server.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        metadata:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            labels: {type: object, additionalProperties: {type: string}}
                            annotations: {type: object, additionalProperties: {type: string}}
                agent:
                  description: Without it, no agents run.
                  type: object
                  required: [nodeSelector]
                  properties:
                    nodeSelector:
                      description: The labels of the nodes that get an agent; {} selects all.
                      type: object
                      additionalProperties: {type: string}
                    topology:
                      description: The node labels that name a node's domains, outermost level first.
                      type: array
                      maxItems: 8
                      items:
                        type: object
                        required: [level, nodeLabel]
                        properties:
                          level: {type: string}
                          nodeLabel: {type: string}
                    config: {description: "Keys of surestate-agent.yaml.", type: object, x-kubernetes-preserve-unknown-fields: true}
                    podTemplate:
                      description: Merged into the pod template, whose container is named agent.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        metadata:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            labels: {type: object, additionalProperties: {type: string}}
                            annotations: {type: object, additionalProperties: {type: string}}
                backup:
                  type: object
                  required: [claimName]
                  properties:
                    claimName: {description: The PersistentVolumeClaim for the files., type: string}
                    schedule: {description: As for a CronJob., type: string, default: "0 */6 * * *"}
                    keep: {description: How many files stay., type: integer, minimum: 1, default: 8}
                restoreFrom:
                  description: The backup from which a new cluster starts. A cluster that has data ignores it.
                  type: object
                  required: [claimName, file]
                  properties:
                    claimName: {type: string}
                    file: {type: string, pattern: '^[-_.a-zA-Z0-9]+$'}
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
