# Generated from the protos. Do not edit; run: .ci/test ReferencePagesTest -Ddocs.write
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                parent: {description: "Empty = a top-level tenant.", type: string}
                weight: {description: "Its fair share relative to its siblings; at least 1. In a put, 0 = 1.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                guaranteed:
                  description: "For the tenant and its descendants together. Lent to others while unused, and reclaimed by preemption."
                  type: object
                  properties:
                    cpu: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {description: "Whole devices by kind (gpu, npu, dpu, fpga, qpu) or by class of the accelerator performance table. Ascending by name, at most 16.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                max:
                  description: "For the tenant and its descendants together."
                  type: object
                  properties:
                    cpu: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {description: "Whole devices by kind (gpu, npu, dpu, fpga, qpu) or by class of the accelerator performance table. Ascending by name, at most 16.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                preemptLowerPriority: {description: "Its jobs may preempt its jobs of lower priority.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                preempt_lower_priority: {description: "This is another spelling of preemptLowerPriority.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                limits:
                  description: "Limits on the jobs that one tenant submits. An absent field is inherited from the nearest ancestor that has it, and then from the cluster's settings; where none has it, it has its default or there is no limit."
                  type: object
                  properties:
                    maxPendingJobs: {description: "Jobs that may be pending at once, counting each element of an array; 0 to 1000000000.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    max_pending_jobs: {description: "This is another spelling of maxPendingJobs.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    maxPendingTasks: {description: "Tasks that those jobs may have together; 0 to 1000000000.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    max_pending_tasks: {description: "This is another spelling of maxPendingTasks.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    maxPriority: {description: "The highest priority of a job; 0 to 1000. Default: 0, except for admins and operators.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    max_priority: {description: "This is another spelling of maxPriority.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    defaultTimeLimit: {description: "The time limit of a job that states none, cut to maxTimeLimit; 1s to 3650d, or 0 for maxTimeLimit.", type: string}
                    default_time_limit: {description: "This is another spelling of defaultTimeLimit.", type: string}
                    maxTimeLimit: {description: "The longest time limit of a job; 1s to 3650d, or 0 for no maximum.", type: string}
                    max_time_limit: {description: "This is another spelling of maxTimeLimit.", type: string}
                    maxStopGrace: {description: "The longest stopGrace of a job, and stopDelay of a service; 1s to 1h, or 0 for no maximum. Default: 2m.", type: string}
                    max_stop_grace: {description: "This is another spelling of maxStopGrace.", type: string}
                    maxCheckpointGrace: {description: "The longest time for which a planned stop waits for a checkpoint; 1s to 10m, or 0 for no maximum. Default: 10m.", type: string}
                    max_checkpoint_grace: {description: "This is another spelling of maxCheckpointGrace.", type: string}
                idlePolicy:
                  description: "Absent = that of the nearest ancestor that has one."
                  type: object
                  properties:
                    warnAfter: {description: "A job that has been idle for so long is warned; 1s to 365d.", type: string}
                    warn_after: {description: "This is another spelling of warnAfter.", type: string}
                    cancelAfter: {description: "A job that has been idle for so long is cancelled; at least 1s longer than warnAfter and at most 365d, or 0 for never.", type: string}
                    cancel_after: {description: "This is another spelling of cancelAfter.", type: string}
                idle_policy:
                  description: "This is another spelling of idlePolicy."
                  type: object
                  properties:
                    warnAfter: {type: string}
                    warn_after: {type: string}
                    cancelAfter: {type: string}
                    cancel_after: {type: string}
                network:
                  description: "Isolates all jobs that it and its descendants submit. Its `allow` adds to theirs."
                  type: object
                  properties:
                    isolate: {description: "The job's tasks reach only each other, the nodes' name servers, the cluster's servers and what `allow` names. Nothing else reaches them. Default: false, unless the tenant is isolated.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    allow: {description: "At most 64 further destinations: a host name, an IP address or a subnet, with an optional port or range, such as `s3.example.org:443`, `10.2.0.0/16` or `[fd00::/64]:9000-9100`. Only with `isolate`. Default: none.", type: array, items: {type: string}}
                autoSize: {description: "Amounts that are learned for its jobs, up to their requests. Empty = those of the nearest ancestor that names any. Values: MEMORY, CPU, SHARE, NONE.", type: array, items: {type: string, pattern: '(?i)^(MEMORY|CPU|SHARE|NONE)$'}}
                auto_size: {description: "This is another spelling of autoSize.", type: array, items: {type: string, pattern: '(?i)^(MEMORY|CPU|SHARE|NONE)$'}}
                preallocate: {description: "Nodes are kept free ahead of its recurring jobs, within its guarantee. Not inherited.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                members:
                  description: "Who belongs to it when they log in to a login host. Not inherited."
                  type: object
                  properties:
                    groups: {description: "Names of groups, exactly as `id -Gn` prints them; at most 1,000.", type: array, items: {type: string}}
                    accounts: {description: "Names of accounts; at most 1,000.", type: array, items: {type: string}}
                pastUsage:
                  description: "Usage from before this cluster, which counts towards fair share; at most 10,000 entries."
                  type: array
                  items:
                    type: object
                    properties:
                      user: {description: "Empty = nobody in particular.", type: string}
                      cpu: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                      memory: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                      devices: {description: "Whole devices by kind (gpu, npu, dpu, fpga, qpu) or by class of the accelerator performance table. Ascending by name, at most 16.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                      time: {description: "When that was so. Required.", type: string}
                past_usage:
                  description: "This is another spelling of pastUsage."
                  type: array
                  items:
                    type: object
                    properties:
                      user: {type: string}
                      cpu: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                      memory: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                      devices: {type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                      time: {type: string}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                nodes: {description: "Ascending; at least one. In a request, LEVEL=NAME stands for the nodes that a domain has at that time.", type: array, items: {type: string}}
                tenants: {description: "With their descendants; ascending, at most 64. None = maintenance.", type: array, items: {type: string}}
                start: {description: "Start of the first window; 0 in a request = now.", type: string}
                duration: {description: "Elapsed time, 1s to 3650d, and shorter than the period of a recurring reservation.", type: string}
                repeat: {description: "Later windows start at the same local time in time_zone. Values: DAILY, WEEKLY.", type: string, pattern: '(?i)^(DAILY|WEEKLY)$'}
                timeZone: {description: "IANA name, such as Europe/Berlin; empty = UTC.", type: string}
                time_zone: {description: "This is another spelling of timeZone.", type: string}
                nextStart: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                next_start: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                maintenance: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                lease: {description: "Duration of a node's lease; 2s to 1h, and at least five times the servers' electionTimeout. Default: 20s.", type: string}
                leaseMargin: {description: "Extra wait after the lease before a node is declared lost; 100ms to 1m. Default: 2s.", type: string}
                lease_margin: {description: "This is another spelling of leaseMargin.", type: string}
                heartbeat: {description: "Interval of agent heartbeats; 100ms to 1m, and at most a third of the lease. Default: 1s.", type: string}
                reserveAfter: {description: "How long a job waits for a backfill reservation where time limits give it no start, and for the minReady of another tenant's service; 1s to 30d. Default: 5m.", type: string}
                reserve_after: {description: "This is another spelling of reserveAfter.", type: string}
                holdDown: {description: "How long a device must stay healthy after its second fault, doubling with each further one; 1s to 1d. Default: 1h.", type: string}
                hold_down: {description: "This is another spelling of holdDown.", type: string}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                pending: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                tenantLimits:
                  description: "The limits of each tenant that neither has nor inherits its own, also of tenants that were never created."
                  type: object
                  properties:
                    maxPendingJobs: {description: "Jobs that may be pending at once, counting each element of an array; 0 to 1000000000.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    max_pending_jobs: {description: "This is another spelling of maxPendingJobs.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    maxPendingTasks: {description: "Tasks that those jobs may have together; 0 to 1000000000.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    max_pending_tasks: {description: "This is another spelling of maxPendingTasks.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    maxPriority: {description: "The highest priority of a job; 0 to 1000. Default: 0, except for admins and operators.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    max_priority: {description: "This is another spelling of maxPriority.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    defaultTimeLimit: {description: "The time limit of a job that states none, cut to maxTimeLimit; 1s to 3650d, or 0 for maxTimeLimit.", type: string}
                    default_time_limit: {description: "This is another spelling of defaultTimeLimit.", type: string}
                    maxTimeLimit: {description: "The longest time limit of a job; 1s to 3650d, or 0 for no maximum.", type: string}
                    max_time_limit: {description: "This is another spelling of maxTimeLimit.", type: string}
                    maxStopGrace: {description: "The longest stopGrace of a job, and stopDelay of a service; 1s to 1h, or 0 for no maximum. Default: 2m.", type: string}
                    max_stop_grace: {description: "This is another spelling of maxStopGrace.", type: string}
                    maxCheckpointGrace: {description: "The longest time for which a planned stop waits for a checkpoint; 1s to 10m, or 0 for no maximum. Default: 10m.", type: string}
                    max_checkpoint_grace: {description: "This is another spelling of maxCheckpointGrace.", type: string}
                tenant_limits:
                  description: "This is another spelling of tenantLimits."
                  type: object
                  properties:
                    maxPendingJobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    max_pending_jobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    maxPendingTasks: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    max_pending_tasks: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    maxPriority: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    max_priority: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*|infinite|unlimited)$'}
                    defaultTimeLimit: {type: string}
                    default_time_limit: {type: string}
                    maxTimeLimit: {type: string}
                    max_time_limit: {type: string}
                    maxStopGrace: {type: string}
                    max_stop_grace: {type: string}
                    maxCheckpointGrace: {type: string}
                    max_checkpoint_grace: {type: string}
                repairPercent: {description: "Share of the nodes that may be in repair at one time, but at least one node; 1 to 100, or 0 for no repairs. Default: 10.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                repair_percent: {description: "This is another spelling of repairPercent.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                drainPercent: {description: "Automatic drains pause while checks fail on more than this share of the nodes, and on more than one; 1 to 100, or 0 for no such drains. Default: 25.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                drain_percent: {description: "This is another spelling of drainPercent.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                recognizeJobTypes: {description: "Recognize the type of jobs that state none. Default: true.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                recognize_job_types: {description: "This is another spelling of recognizeJobTypes.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                id: {description: "The first 16 hex digits of sha256.", type: string}
                role: {description: "Unspecified in a new token = member. Values: ADMIN, OPERATOR, SCHEDULER, USER, VIEWER, AGENT, SERVER, METRICS, MEMBER, LOGIN, PORTAL, ROUTER.", type: string, pattern: '(?i)^(ADMIN|OPERATOR|SCHEDULER|USER|VIEWER|AGENT|SERVER|METRICS|MEMBER|LOGIN|PORTAL|ROUTER)$'}
                tenant: {description: "Empty = all tenants.", type: string}
                expires: {description: "By the wall clock; 0 = never.", type: string}
                created: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                createdBy: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                created_by: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                revoked: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                sha256: {description: "Of the token, in hex. Never returned.", type: string}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                tee: {description: "Required. Values: SEV_SNP, TDX, SGX.", type: string, pattern: '(?i)^(SEV_SNP|TDX|SGX)$'}
                roots: {description: "The vendor's self-signed root certificates, as PEM; up to 32,768 characters. Required.", type: string}
                collateral: {description: "Further certificates and revocation lists as PEM, and Intel's TCB info and QE identity as JSON; up to 262,144 characters in total. Default: only what comes with the evidence.", type: array, items: {type: string}}
                measurements: {description: "1 to 256 accepted measurements, in hexadecimal: SEV-SNP's launch measurement, SGX's MRENCLAVE, or TDX's MRTD followed by up to four RTMRs, each after a colon, with `*` for any value. Required.", type: array, items: {type: string}}
                validity: {description: "How long a verdict lasts, 5m to 1d. Default: 1h.", type: string}
                allowDebug: {description: "Accept guests whose memory the host can read. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                allow_debug: {description: "This is another spelling of allowDebug.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                tcbStatuses: {description: "TDX and SGX: Intel's TCB statuses that are accepted beside `UpToDate`. Default: none.", type: array, items: {type: string}}
                tcb_statuses: {description: "This is another spelling of tcbStatuses.", type: array, items: {type: string}}
                minTcb:
                  description: "SEV-SNP: the lowest accepted security versions. Required there."
                  type: object
                  properties:
                    bootloader: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    tee: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    snp: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    microcode: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    fmc: {description: "Processors before Turin have none, which counts as 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                min_tcb:
                  description: "This is another spelling of minTcb."
                  type: object
                  properties:
                    bootloader: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    tee: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    snp: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    microcode: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    fmc: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                maxVmpl: {description: "SEV-SNP: the least privileged VMPL that may ask for the report, 0 to 3. Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                max_vmpl: {description: "This is another spelling of maxVmpl.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                allowMissingCrl: {description: "SEV-SNP: accept evidence although there is no revocation list of the root. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                allow_missing_crl: {description: "This is another spelling of allowMissingCrl.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                minLaunchTcb:
                  description: "SEV-SNP: the lowest security versions under which the guest may have been launched. Default: any."
                  type: object
                  properties:
                    bootloader: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    tee: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    snp: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    microcode: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    fmc: {description: "Processors before Turin have none, which counts as 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                min_launch_tcb:
                  description: "This is another spelling of minLaunchTcb."
                  type: object
                  properties:
                    bootloader: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    tee: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    snp: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    microcode: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    fmc: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                requireAliasCheck: {description: "SEV-SNP: the firmware must have checked that no two addresses reach the same memory. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                require_alias_check: {description: "This is another spelling of requireAliasCheck.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                launchMitigations: {description: "SEV-SNP: bits of the mitigation vector, each 0 to 63, that were set when the guest was launched. Default: none.", type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                launch_mitigations: {description: "This is another spelling of launchMitigations.", type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                currentMitigations: {description: "SEV-SNP: bits of the mitigation vector, each 0 to 63, that are set now. Default: none.", type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                current_mitigations: {description: "This is another spelling of currentMitigations.", type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                domain: {description: "Topology domains, such as {rack: r7}; at most 16.", type: object, additionalProperties: {type: string}}
                nodeSelector: {description: "As the nodeSelector of a task group.", type: array, items: {type: string}}
                node_selector: {description: "This is another spelling of nodeSelector.", type: array, items: {type: string}}
                limit: {description: "Required.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                reserved: {description: "Drawn by switches and other equipment that is no node.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                unratedNode: {description: "The nameplate of each node whose agent reports no base load, charged in full at all times. 0 = nothing starts on such a node.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                unrated_node: {description: "This is another spelling of unratedNode.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                coolingUnit: {description: "A cooling unit in the servers' configuration files. Empty = none.", type: string}
                cooling_unit: {description: "This is another spelling of coolingUnit.", type: string}
                emergencyLimit: {description: "The limit while the cooling unit reports a leak or has lost its flow.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                emergency_limit: {description: "This is another spelling of emergencyLimit.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                status: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                domain: {description: "Topology domains, such as {rack: r7}; at most 16.", type: object, additionalProperties: {type: string}}
                nodeSelector: {description: "As the nodeSelector of a task group.", type: array, items: {type: string}}
                node_selector: {description: "This is another spelling of nodeSelector.", type: array, items: {type: string}}
                type: {description: "Required. Values: MEMORY, STORAGE, SHARED.", type: string, pattern: '(?i)^(MEMORY|STORAGE|SHARED)$'}
                capacity: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                status: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                provider: {description: "One of the servers' `poolProviders`. Default: none, so the pool only names its nodes and never switches them.", type: string}
                nodes: {description: "The names of its nodes, at most 2,000. Required, or else `nodePrefix`.", type: array, items: {type: string}}
                nodePrefix: {description: "Its nodes are named by this and a number, from 1 to `maximum`. Default: none.", type: string}
                node_prefix: {description: "This is another spelling of nodePrefix.", type: string}
                nodeDigits: {description: "That number is filled with zeros to this many digits, 0 to 9. Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                node_digits: {description: "This is another spelling of nodeDigits.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                minimum: {description: "Nodes that stay on, at most `maximum`. Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                maximum: {description: "Nodes that may be on, 0 to 2,000. Default: all of `nodes`; required with a provider and `nodePrefix`.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                warmReserve: {description: "Empty nodes that are kept on for the next jobs, at most `maximum`. Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                warm_reserve: {description: "This is another spelling of warmReserve.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                idleTime: {description: "How long a node is empty before it is switched off, 1s to 7d. Default: 10m.", type: string}
                idle_time: {description: "This is another spelling of idleTime.", type: string}
                bootTimeout: {description: "A node that has not registered this long after its start is switched off, 1s to 7d. Default: 15m.", type: string}
                boot_timeout: {description: "This is another spelling of bootTimeout.", type: string}
                backoff: {description: "How long the pool does not grow after a boot timeout or a lack of capacity, 1s to 7d. Default: 5m.", type: string}
                price: {description: "Of one node for one hour, a decimal number in any currency. The cheapest pool grows first. Default: 0.", type: string}
                template:
                  description: "The hardware of nodes that have not registered yet. Default: that of the first member that registers."
                  type: object
                  properties:
                    cores: {description: "1 to 4,096. Required.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    memory: {description: "Required.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    gpus: {description: "Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    gpuModel: {description: "As the agent will report it. Default: none.", type: string}
                    gpu_model: {description: "This is another spelling of gpuModel.", type: string}
                    gpuMemory: {description: "Of each GPU. Default: unknown.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    gpu_memory: {description: "This is another spelling of gpuMemory.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    labels: {description: "At most 64. Default: none.", type: object, additionalProperties: {type: string}}
                    domains:
                      description: "The position that all its nodes have in the topology, outermost first; at most 16 levels. Default: unknown."
                      type: array
                      items:
                        type: object
                        properties:
                          level: {type: string}
                          name: {type: string}
                    power:
                      description: "As in the agent's file. Default: unknown."
                      type: object
                      properties:
                        base: {description: "The most that it draws besides its processors and its allocated devices: memory, fans, NICs and idle devices. 0 = the node is unrated.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                        cpuMax: {description: "The power limit of all processors without a cap; 0 = unknown, and part of the base load.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                        cpu_max: {description: "This is another spelling of cpuMax.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                        cpuMin: {description: "The lowest cap of all processors that the agent enforces; 0 = it can enforce none.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                        cpu_min: {description: "This is another spelling of cpuMin.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    gpuMaxPower: {description: "The power limit of each GPU without a cap. Default: unknown.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    gpu_max_power: {description: "This is another spelling of gpuMaxPower.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    gpuMinPower: {description: "The lowest cap of each GPU. Default: it cannot be capped.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    gpu_min_power: {description: "This is another spelling of gpuMinPower.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    attachesPools: {description: "The agents have the hooks that attach fabric pools. Default: unknown.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    attaches_pools: {description: "This is another spelling of attachesPools.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    attested: {description: "The nodes will pass attestation. Default: unknown.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                forecast: {description: "Start nodes ahead of the demand forecast. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                status: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                local: {description: "It is this cluster. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                addresses: {description: "The client addresses of a peer's servers, at most 5. Required for a peer.", type: array, items: {type: string}}
                authority: {description: "PEM with the certificate authorities of a peer's servers. Required if this cluster has TLS. Default: no TLS.", type: string}
                tenants: {description: "The tenants of a peer that may run jobs here, each with the tenant here whose quota and accounts they get. Default: none.", type: object, additionalProperties: {type: string}}
                price: {description: "What it costs relative to the other regions, 0.001 to 1000. Default: 1.", type: string}
                bandwidth: {description: "Of its link to the other regions. Default: 10Gbps.", type: string}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                operators:
                  description: "Who is an operator on a login host. Default: nobody."
                  type: object
                  properties:
                    groups: {description: "Names of groups, exactly as `id -Gn` prints them; at most 1,000.", type: array, items: {type: string}}
                    accounts: {description: "Names of accounts; at most 1,000.", type: array, items: {type: string}}
                jobVisibility: {description: "Whose jobs a member finds in lists. Default: ALL. Values: ALL, TENANT, OWN.", type: string, pattern: '(?i)^(ALL|TENANT|OWN)$'}
                job_visibility: {description: "This is another spelling of jobVisibility.", type: string, pattern: '(?i)^(ALL|TENANT|OWN)$'}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                disabled: {description: "Refuses every credential of the principal. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                defaultTenant: {description: "For a Unix login that names no tenant, as long as the person is a member of it.", type: string}
                default_tenant: {description: "This is another spelling of defaultTenant.", type: string}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                qos: {description: "It is a QOS, which has no nodes. Default: false, so it is a partition.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                default: {description: "Jobs that name no class of its sort get it. At most one partition and one QOS have this.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                defaultFor:
                  description: "Of a QOS: who gets it in place of the default. A user goes before a tenant, and a tenant before its ancestors."
                  type: object
                  properties:
                    tenants: {description: "With their descendants; at most 10,000.", type: array, items: {type: string}}
                    users: {description: "Principals; at most 10,000.", type: array, items: {type: string}}
                default_for:
                  description: "This is another spelling of defaultFor."
                  type: object
                  properties:
                    tenants: {type: array, items: {type: string}}
                    users: {type: array, items: {type: string}}
                allow:
                  description: "Who may use it. Default: everybody."
                  type: object
                  properties:
                    tenants: {description: "With their descendants; at most 10,000.", type: array, items: {type: string}}
                    users: {description: "Principals; at most 10,000.", type: array, items: {type: string}}
                deny:
                  description: "Who may not, even if `allow` names them."
                  type: object
                  properties:
                    tenants: {description: "With their descendants; at most 10,000.", type: array, items: {type: string}}
                    users: {description: "Principals; at most 10,000.", type: array, items: {type: string}}
                nodes: {description: "Its nodes by name, each entry with at most one list of ranges, such as `gpu-[01-08,12]`. Default: any.", type: array, items: {type: string}}
                nodeSelector: {description: "Its nodes must also match this, as for the nodeSelector of a task group.", type: array, items: {type: string}}
                node_selector: {description: "This is another spelling of nodeSelector.", type: array, items: {type: string}}
                pools: {description: "Its nodes must also be in one of these node pools. Default: any node.", type: array, items: {type: string}}
                allowQos: {description: "Of a partition: a job with any other QOS is refused. Default: any.", type: array, items: {type: string}}
                allow_qos: {description: "This is another spelling of allowQos.", type: array, items: {type: string}}
                defaultTimeLimit: {description: "For a job that states none. Default: that of the tenant, or else the longest that is allowed.", type: string}
                default_time_limit: {description: "This is another spelling of defaultTimeLimit.", type: string}
                maxTimeLimit: {description: "Default: none.", type: string}
                max_time_limit: {description: "This is another spelling of maxTimeLimit.", type: string}
                defaultMemoryPerCpu: {description: "Of a partition: the memory for each CPU of a job that states none. Default: as without a partition.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                default_memory_per_cpu: {description: "This is another spelling of defaultMemoryPerCpu.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                minJob:
                  description: "The least that a job must get."
                  type: object
                  properties:
                    cpu: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {description: "Whole devices by kind (gpu, npu, dpu, fpga, qpu) or by class of the accelerator performance table. Ascending by name, at most 16.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    nodes: {description: "Each task counts as a node, and a job of sbatch has one task on each. Default: no bound.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                min_job:
                  description: "This is another spelling of minJob."
                  type: object
                  properties:
                    cpu: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    nodes: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                maxJob:
                  description: "The most that a job may get, whole nodes included."
                  type: object
                  properties:
                    cpu: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {description: "Whole devices by kind (gpu, npu, dpu, fpga, qpu) or by class of the accelerator performance table. Ascending by name, at most 16.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    nodes: {description: "Each task counts as a node, and a job of sbatch has one task on each. Default: no bound.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                max_job:
                  description: "This is another spelling of maxJob."
                  type: object
                  properties:
                    cpu: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    nodes: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                priority: {description: "Added to the priority of its jobs; -1000000 to 1000000. Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                preemptedBy: {description: "Jobs of these classes may preempt its jobs. They must have a higher `priority`.", type: array, items: {type: string}}
                preempted_by: {description: "This is another spelling of preemptedBy.", type: array, items: {type: string}}
                perUser:
                  description: "For the jobs of each user."
                  type: object
                  properties:
                    cpu: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {description: "Whole devices by kind (gpu, npu, dpu, fpga, qpu) or by class of the accelerator performance table. Ascending by name, at most 16.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    nodes: {description: "The same for nodes, each of which counts once however many jobs share it. Default: no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    runningJobs: {description: "Further jobs wait. Default: no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    running_jobs: {description: "This is another spelling of runningJobs.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submittedJobs: {description: "Jobs that wait or run; further ones are refused. Default: no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submitted_jobs: {description: "This is another spelling of submittedJobs.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                per_user:
                  description: "This is another spelling of perUser."
                  type: object
                  properties:
                    cpu: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    nodes: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    runningJobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    running_jobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submittedJobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submitted_jobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                perTenant:
                  description: "For the jobs of each tenant, without its descendants."
                  type: object
                  properties:
                    cpu: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {description: "Whole devices by kind (gpu, npu, dpu, fpga, qpu) or by class of the accelerator performance table. Ascending by name, at most 16.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    nodes: {description: "The same for nodes, each of which counts once however many jobs share it. Default: no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    runningJobs: {description: "Further jobs wait. Default: no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    running_jobs: {description: "This is another spelling of runningJobs.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submittedJobs: {description: "Jobs that wait or run; further ones are refused. Default: no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submitted_jobs: {description: "This is another spelling of submittedJobs.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                per_tenant:
                  description: "This is another spelling of perTenant."
                  type: object
                  properties:
                    cpu: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    nodes: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    runningJobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    running_jobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submittedJobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submitted_jobs: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                total:
                  description: "For all its jobs together."
                  type: object
                  properties:
                    cpu: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {description: "0 = not named.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices: {description: "Whole devices by kind (gpu, npu, dpu, fpga, qpu) or by class of the accelerator performance table. Ascending by name, at most 16.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    nodes: {description: "The same for nodes, each of which counts once however many jobs share it. Default: no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    runningJobs: {description: "Further jobs wait. Default: no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    running_jobs: {description: "This is another spelling of runningJobs.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submittedJobs: {description: "Jobs that wait or run; further ones are refused. Default: no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    submitted_jobs: {description: "This is another spelling of submittedJobs.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                exclusive: {description: "Each task of its jobs gets a whole node, with all cores, memory and devices. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                domainWait: {description: "For a job that states none; 0s to 365d. Default: that of the cluster.", type: string}
                domain_wait: {description: "This is another spelling of domainWait.", type: string}
                minRunTime: {description: "Its jobs are not preempted until they have run this long; 0s to 365d. A QOS goes before a partition. Default: that of the cluster.", type: string}
                min_run_time: {description: "This is another spelling of minRunTime.", type: string}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
