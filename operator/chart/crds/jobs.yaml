# Generated from the protos. Do not edit; run: .ci/test ReferencePagesTest -Ddocs.write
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
              properties:
                clusterName:
                  description: The SurestateCluster in this namespace.
                  type: string
                  pattern: '^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: cannot be changed}
                count: {description: "Default: 1.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                resources:
                  description: "Resources, with numbers of devices of any model."
                  type: object
                  properties:
                    cpu: {description: "CPU, up to 1,024 cores. Whole cores are exclusive; a fraction is a share of one more core. Default: with GPUs or NPUs, their share of the node's cores; otherwise 100m with `cpuBurst`.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    memory: {description: "Memory request and limit, up to 2^50 bytes. Default: with GPUs or NPUs, their share of the node's memory; otherwise up to 1Gi for each core.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    devices:
                      description: "Device requests, each met by different devices; at most 1,024 devices in total. Default: none."
                      type: array
                      items:
                        type: object
                        properties:
                          kind: {description: "Kind of device. Required. Values: GPU, NPU, DPU, FPGA, QPU.", type: string, pattern: '(?i)^(GPU|NPU|DPU|FPGA|QPU)$'}
                          model: {description: "Exact model name, as discovered. Default: any.", type: string}
                          count: {description: "Devices per task, 1 to 1,024. Required unless `units` is set.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                          share: {description: "Share of each device in thousandths, 1m to 1000m. Default: the whole device.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          partition: {description: "Partition profile, such as `1g.10gb`. Default: unpartitioned devices.", type: string}
                          models: {description: "Acceptable models, at most 64; not with `model`. Default: any.", type: array, items: {type: string}}
                          vendor: {description: "Exact vendor name, as discovered. Default: any.", type: string}
                          memory: {description: "Minimum device memory, up to 2^50 bytes. Default: any.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          units: {description: "Compute units, up to 2^53, met by whole devices of one model according to the accelerator performance table. Once per task; not with `count`, `share` or `partition`. Default: none.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                          precision: {description: "Precision that `units` refers to, such as `fp16`. Required with `units`.", type: string}
                          class: {description: "Class of models in the accelerator performance table; not with `model` or `models`. Default: any.", type: string}
                          capabilities: {description: "Offloads that each device must have, such as `crypto`, `overlay` or `all-reduce`; at most 16. Default: none.", type: array, items: {type: string}}
                    network: {description: "NIC bandwidth, up to 2^53 bit/s, from one NIC if possible. Default: 0.", type: string}
                    countables: {description: "Consumable resources of the cluster or the node, such as licenses, stored sorted by name: at most 64, each 1 to 2^53. Default: none. Job files may call it `consumables`; output uses `countables`.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    consumables: {description: "This is another spelling of countables.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    storage: {description: "Space on one local disk, up to 2^53 bytes. Where the agent has `storage.disks`, the task gets a directory there. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    numaAligned: {description: "Take all cores, and all devices whose NUMA node is known, from one NUMA node. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    numa_aligned: {description: "This is another spelling of numaAligned.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    deviceLink: {description: "Minimum direct link bandwidth between each pair of the task's devices, up to 2^53 bit/s. Default: 0.", type: string}
                    device_link: {description: "This is another spelling of deviceLink.", type: string}
                    auto: {description: "Amounts that are learned from finished jobs of the same kind; a stated amount is then the most that a task gets. `memory: auto` and `cpu: auto` are short for this without an amount. Default: the tenant's `autoSize`. Values: MEMORY, CPU, SHARE, NONE.", type: array, items: {type: string, pattern: '(?i)^(MEMORY|CPU|SHARE|NONE)$'}}
                    power:
                      description: "Power cap of each whole device, or of the task's cores if it has no device. Default: none."
                      type: object
                      properties:
                        max: {description: "The cap, up to 1MW. Default: the hardware's limit.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                        min: {description: "How far a power budget may lower the cap; at most `max`. Default: not at all.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    pooledMemory: {description: "Memory from the fabric pool of the task's node, in addition to `memory`; up to 2^50 bytes. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    pooled_memory: {description: "This is another spelling of pooledMemory.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    pooledStorage: {description: "Storage from the fabric pool of the task's node, up to 2^53 bytes. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    pooled_storage: {description: "This is another spelling of pooledStorage.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    cpuFrequency: {description: "Highest frequency of the task's whole cores, where the agent can set it: `low`, `medium`, `high`, or such as `2.4GHz`. Default: the node's.", type: string}
                    cpu_frequency: {description: "This is another spelling of cpuFrequency.", type: string}
                    expansionMemory: {description: "Memory of the node's NUMA nodes without CPUs, such as CXL expanders, in addition to `memory`; up to 2^50 bytes. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    expansion_memory: {description: "This is another spelling of expansionMemory.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    cpuBurst: {description: "A task with a fraction of a core may use all of that core while other tasks leave it idle. Default: false, and the fraction is its limit.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    cpu_burst: {description: "This is another spelling of cpuBurst.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    gpu: {description: "A fraction such as 0.5 is that share of one GPU.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    gpus: {description: "This is another spelling of gpu.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    npu: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    dpu: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    fpga: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    qpu: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                command: {x-kubernetes-preserve-unknown-fields: true, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], items: {type: string}}
                env: {description: "Environment variables, stored sorted by name: at most 1,024, with 262,144 characters in total. The prefix `SURESTATE_` is reserved. Default: none.", type: object, additionalProperties: {type: string}}
                workingDir: {description: "Working directory, an absolute path. Default: `submitDir`, else an empty directory of the task's own.", type: string}
                working_dir: {description: "This is another spelling of workingDir.", type: string}
                topology:
                  description: "Constraint on all groups together; slices and `spread` are not allowed. Default: none."
                  type: object
                  properties:
                    pack: {description: "Topology level, such as `rack`, or `node`: prefer to place all tasks in one domain of it. Default: none.", type: string}
                    required: {description: "Make `pack` mandatory. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    within: {description: "Topology level of which one domain must hold all tasks. Default: none.", type: string}
                    sliceTasks: {description: "Number of consecutive ranks that must share one domain of `sliceLevel`. Must divide `count`, `minCount` and `targetCount`. Default: 0, no slices.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    slice_tasks: {description: "This is another spelling of sliceTasks.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    sliceLevel: {description: "Topology level that holds each slice. Required with `sliceTasks`.", type: string}
                    slice_level: {description: "This is another spelling of sliceLevel.", type: string}
                    spread: {description: "Topology level over whose domains the tasks are spread, or `node`. With slices only `node`, and only in a group that is not elastic and has no spares. Default: none.", type: string}
                    maxPerDomain: {description: "With `spread`, the maximum number of tasks per domain; up to 10,000. Default: 1.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    max_per_domain: {description: "This is another spelling of maxPerDomain.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    mixedVendors: {description: "Let these tasks have GPUs of any vendors. Default: false, all GPUs of a job are of one vendor, unless its requests name different vendors or their models.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    mixed_vendors: {description: "This is another spelling of mixedVendors.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                minCount: {description: "Makes the group elastic: the fewest tasks it can run with, 1 to `count`. Default: `count`.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                min_count: {description: "This is another spelling of minCount.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                targetCount: {description: "Number of tasks currently wanted, `minCount` to `count`; a resize changes it. Default: `count`.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                target_count: {description: "This is another spelling of targetCount.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                spares: {description: "Idle allocations that replace those on a lost node, per slice if there are slices; 0 to 1,000. Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                image: {description: "An image in a registry, such as `nvcr.io/nvidia/pytorch:25.01-py3`, or the absolute path on the node of a root file system or an OCI image layout: `PATH`, `PATH:TAG` or `PATH@sha256:DIGEST`. Default: no container.", type: string}
                network:
                  description: "Network isolation of the job. Default: that of the tenant, else none."
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    isolate: {description: "The job's tasks reach only each other, the nodes' name servers, the cluster's servers and what `allow` names. Nothing else reaches them. Default: false, unless the tenant is isolated.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    allow: {description: "At most 64 further destinations: a host name, an IP address or a subnet, with an optional port or range, such as `s3.example.org:443`, `10.2.0.0/16` or `[fd00::/64]:9000-9100`. Only with `isolate`. Default: none.", type: array, items: {type: string}}
                networkPolicy:
                  description: "This is another spelling of network."
                  type: object
                  properties:
                    isolate: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    allow: {type: array, items: {type: string}}
                network_policy:
                  description: "This is another spelling of network."
                  type: object
                  properties:
                    isolate: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    allow: {type: array, items: {type: string}}
                mounts:
                  description: "Bind mounts, at most 64; only with `image`. Default: none."
                  type: array
                  items:
                    type: object
                    properties:
                      source: {description: "Absolute path on the node, under one of the agent's `drivers.mounts`. Required.", type: string}
                      target: {description: "Absolute path in the container, unique in the group. Default: the source.", type: string}
                      readOnly: {description: "Mount read-only. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      read_only: {description: "This is another spelling of readOnly.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                user: {description: "Account that runs the tasks; the agent's `drivers.users` must allow it. Default: the agent's `drivers.user`.", type: string}
                deviceSharing: {description: "How tasks of the gang on one node share whole devices. Default: `PEER`; elastic and independent groups always have `NONE`. Values: NONE, PEER, ALL.", type: string, pattern: '(?i)^(NONE|PEER|ALL)$'}
                device_sharing: {description: "This is another spelling of deviceSharing.", type: string, pattern: '(?i)^(NONE|PEER|ALL)$'}
                nodeSelector: {description: "Conditions on the labels of a task's node, all of which must hold; at most 32. Each is `KEY`, `!KEY`, `KEY=VALUE` or `KEY!=VALUE`, or several of these joined by `|` (or). The key `name` is the node's name, and a bare key also matches part of a device model. Default: any node.", type: array, items: {type: string}}
                node_selector: {description: "This is another spelling of nodeSelector.", type: array, items: {type: string}}
                exclusive: {description: "Each task gets all cores and memory of its node; `resources` is the minimum. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                submitDir: {description: "Without `workingDir` and `image`, tasks start in this absolute path if their account can enter it on the node. Default: none.", type: string}
                submit_dir: {description: "This is another spelling of submitDir.", type: string}
                output: {description: "File on the node that gets a copy of the task's output, relative to its working directory; with `image`, to `submitDir` or the task's own directory. `%x` is the job's name, `%j` its number, `%A` and `%a` the array's number and index, `%t` the task's rank. Default: none.", type: string}
                error: {description: "The same for standard error. Default: `output`.", type: string}
                appendOutput: {description: "Append to `output` and `error`. Default: false, the first attempt truncates a file that only one task writes.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                append_output: {description: "This is another spelling of appendOutput.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                imageEntrypoint: {description: "With `image`: run its Entrypoint with `command` as the arguments, or with its Cmd if there is none. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                image_entrypoint: {description: "This is another spelling of imageEntrypoint.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                imageWorkingDir: {description: "With `image` and without `workingDir`: start in its WorkingDir. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                image_working_dir: {description: "This is another spelling of imageWorkingDir.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                emptyDirs: {description: "With `image`: at most 64 absolute paths in the container that are empty and writable, and deleted with it. Default: none.", type: array, items: {type: string}}
                empty_dirs: {description: "This is another spelling of emptyDirs.", type: array, items: {type: string}}
                leader: {description: "Task 0 leads the job: when it succeeds, the other tasks are stopped and the job succeeds. Only it writes `output` and `error`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                allDevices: {description: "With `exclusive`: each task also gets all devices of its node that are not quarantined; `resources` is the minimum. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                all_devices: {description: "This is another spelling of allDevices.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                imagePullSecrets: {description: "At most 8 secrets of the tenant with credentials for the registries of the group's images. Default: none.", type: array, items: {type: string}}
                image_pull_secrets: {description: "This is another spelling of imagePullSecrets.", type: array, items: {type: string}}
                secrets:
                  description: "Secrets of the tenant that the tasks get as variables or files; at most 64. Default: none."
                  type: array
                  items:
                    type: object
                    properties:
                      name: {description: "Name of a secret of the job's tenant. Required.", type: string}
                      key: {description: "Key within the secret. Default: `value`.", type: string}
                      env: {description: "Variable that gets the value. Default: none.", type: string}
                      path: {description: "Read-only file that gets the value: a path relative to `$SURESTATE_SECRETS_DIR`, or with `image` an absolute path in the container. Default: none.", type: string}
                      optional: {description: "Start the task also if the secret or its key does not exist. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                initContainers:
                  description: "With `image`: at most 16 containers that run one after another before the command. If one fails, the task fails. Default: none."
                  type: array
                  items:
                    type: object
                    properties:
                      name: {description: "A DNS label, unique in the group. Required.", type: string}
                      image: {description: "As the group's `image`. Default: the group's.", type: string}
                      command: {description: "As the group's `command`. Required without `imageEntrypoint`.", type: array, items: {type: string}}
                      env: {description: "As the group's `env`, which it does not get. Default: none.", type: object, additionalProperties: {type: string}}
                      workingDir: {description: "As the group's `workingDir`. Default: the task's own directory.", type: string}
                      working_dir: {description: "This is another spelling of workingDir.", type: string}
                      imageEntrypoint: {description: "As the group's `imageEntrypoint`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      image_entrypoint: {description: "This is another spelling of imageEntrypoint.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      imageWorkingDir: {description: "As the group's `imageWorkingDir`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      image_working_dir: {description: "This is another spelling of imageWorkingDir.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      mounts:
                        description: "As the group's `mounts`. A `source` that is one of the group's `emptyDirs` means that directory. Default: none."
                        type: array
                        items:
                          type: object
                          properties:
                            source: {description: "Absolute path on the node, under one of the agent's `drivers.mounts`. Required.", type: string}
                            target: {description: "Absolute path in the container, unique in the group. Default: the source.", type: string}
                            readOnly: {description: "Mount read-only. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            read_only: {description: "This is another spelling of readOnly.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      secrets:
                        description: "As the group's `secrets`, which it does not get. Default: none."
                        type: array
                        items:
                          type: object
                          properties:
                            name: {description: "Name of a secret of the job's tenant. Required.", type: string}
                            key: {description: "Key within the secret. Default: `value`.", type: string}
                            env: {description: "Variable that gets the value. Default: none.", type: string}
                            path: {description: "Read-only file that gets the value: a path relative to `$SURESTATE_SECRETS_DIR`, or with `image` an absolute path in the container. Default: none.", type: string}
                            optional: {description: "Start the task also if the secret or its key does not exist. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                init_containers:
                  description: "This is another spelling of initContainers."
                  type: array
                  items:
                    type: object
                    properties:
                      name: {type: string}
                      image: {type: string}
                      command: {type: array, items: {type: string}}
                      env: {type: object, additionalProperties: {type: string}}
                      workingDir: {type: string}
                      working_dir: {type: string}
                      imageEntrypoint: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      image_entrypoint: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      imageWorkingDir: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      image_working_dir: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      mounts:
                        type: array
                        items:
                          type: object
                          properties:
                            source: {type: string}
                            target: {type: string}
                            readOnly: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            read_only: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      secrets:
                        type: array
                        items:
                          type: object
                          properties:
                            name: {type: string}
                            key: {type: string}
                            env: {type: string}
                            path: {type: string}
                            optional: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                preferImageEnv: {description: "With `image`: its Env takes precedence over `env`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                prefer_image_env: {description: "This is another spelling of preferImageEnv.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                sizing:
                  description: "Written by the server if `resources` holds a learned size. A job that is submitted with it gets its request back. Default: none."
                  type: object
                  properties:
                    requested:
                      description: "As submitted. Default: none."
                      type: object
                      properties:
                        cpu: {description: "CPU. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                        memory: {description: "Memory. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                        share: {description: "Share of the task's device, if it has exactly one. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    granted:
                      description: "What `resources` holds instead. Default: none."
                      type: object
                      properties:
                        cpu: {description: "CPU. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                        memory: {description: "Memory. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                        share: {description: "Share of the task's device, if it has exactly one. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    retryMemory: {description: "The memory of the next attempts, if tasks are killed with SIGKILL. Default: none.", type: array, items: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}}
                    retry_memory: {description: "This is another spelling of retryMemory.", type: array, items: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}}
                    outgrownMemory: {description: "The most memory with which a task was killed. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    outgrown_memory: {description: "This is another spelling of outgrownMemory.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                    restored: {description: "The job got its request back after another failure, or at its time limit. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                pools: {description: "Run only on nodes of these pools, at most 16. Default: any node.", type: array, items: {type: string}}
                upload: {description: "A directory, relative to the job file, which `ssctl` or Python sends and replaces by its digest. It is unpacked into each task's own directory; not with `workingDir`. Beside `groups`, it is for each group that has none. Default: none.", type: string}
                inputs:
                  description: "At most 16 files or directories of earlier jobs, which each task finds in its own directory; not with `workingDir`. Default: none."
                  type: array
                  items:
                    type: object
                    properties:
                      job: {description: "Name or uid of the job. Unless `dependencies` name it, it is added to `afterOk`. Only what has succeeded is copied. Required.", type: string}
                      path: {description: "File or directory, relative to that task's own directory. Default: all of it.", type: string}
                      name: {description: "Directory below `inputs`. Default: the job's name.", type: string}
                dataSets:
                  description: "At most 8 directories on shared storage, of which each task gets a read-only copy on its node's disk. Default: none."
                  type: array
                  items:
                    type: object
                    properties:
                      name: {description: "A DNS label, unique in the group. Tasks find the copy of `weights` in `SURESTATE_DATA_WEIGHTS`. Required.", type: string}
                      path: {description: "Absolute path on the nodes, which the job's account can read. Required without `checkpoint`.", type: string}
                      version: {description: "A line of 1 to 128 characters. A node copies the path again only for another version. Required with `path`.", type: string}
                      checkpoint: {description: "In place of `path` and `version`: a committed step of a job of the same owner, written as the job's `resumeFrom`. The variable names the file or directory that the job's first task has published. Default: none.", type: string}
                      allTasks: {description: "With `checkpoint`: the variable names a directory that has the step of each task, as `GROUP/INDEX`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      all_tasks: {description: "This is another spelling of allTasks.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                data_sets:
                  description: "This is another spelling of dataSets."
                  type: array
                  items:
                    type: object
                    properties:
                      name: {type: string}
                      path: {type: string}
                      version: {type: string}
                      checkpoint: {type: string}
                      allTasks: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      all_tasks: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                withheld: {description: "Written by the server if it leaves out the group's script, arguments and variables, which only the owner and admins get. Such a group cannot be submitted. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                setup:
                  description: "Installs what the tasks need into a directory that their node keeps for later jobs. Default: none."
                  type: object
                  properties:
                    command: {description: "A script for `sh -e` of at most 16,384 characters. Required.", type: string}
                    files: {description: "At most 32 files of up to 64Mi that decide the result, such as a lock file: in the upload or the working directory, or at an absolute path on the node. Default: none.", type: array, items: {type: string}}
                restart: {description: "With `TASK` its tasks are independent: each restarts alone, and runs on while the gang restarts. Not with `leader`, spares or slices. Default: `GANG`. Values: GANG, TASK.", type: string, pattern: '(?i)^(GANG|TASK)$'}
                vendors:
                  description: "What the tasks run on the GPUs of each vendor, at most 8. They then run only on those, on whichever is free. Default: none."
                  type: array
                  items:
                    type: object
                    properties:
                      name: {description: "The vendor as `ssctl get node` shows it, such as `NVIDIA` or `AMD`, in any case. Required.", type: string}
                      image: {description: "As the group's `image`. Default: the group's.", type: string}
                      command: {description: "As the group's `command`. Default: the group's.", type: array, items: {type: string}}
                      env: {description: "Variables beside the group's `env`, which they override. Default: none.", type: object, additionalProperties: {type: string}}
                tenant: {description: "Tenant that owns the job; a tenant in the request header takes precedence. Default: `default`.", type: string}
                uid: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                principal: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                generation: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                revision: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                created: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                type: {description: "Selects the placement rules. A stored job has `BATCH` here if it states none or `INFERENCE`; see `classification`. Default: the recognized type, else `BATCH`. Values: AI_TRAINING, HPC, BATCH, SERVICE, INFERENCE.", type: string, pattern: '(?i)^(AI_TRAINING|HPC|BATCH|SERVICE|INFERENCE)$'}
                priority: {description: "Pending jobs with a higher priority are placed first; -1000 to 1000. Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                scheduler: {description: "Name of the scheduler that places the job. Default: `default`, the built-in one.", type: string}
                groups:
                  description: "Task groups, placed together atomically: 1 to 1,000, with at most 10,000 tasks in total. Required."
                  type: array
                  items:
                    type: object
                    properties:
                      name: {description: "Group name: a DNS label, unique in the job. Required.", type: string}
                      count: {description: "Number of tasks, 1 to 10,000. All or none are placed, unless `minCount` is set. Default: 1 in job files; gRPC requires it.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                      resources:
                        description: "Resources of each task. Default: those of `cpu` and `memory`."
                        type: object
                        properties:
                          cpu: {description: "CPU, up to 1,024 cores. Whole cores are exclusive; a fraction is a share of one more core. Default: with GPUs or NPUs, their share of the node's cores; otherwise 100m with `cpuBurst`.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          memory: {description: "Memory request and limit, up to 2^50 bytes. Default: with GPUs or NPUs, their share of the node's memory; otherwise up to 1Gi for each core.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          devices:
                            description: "Device requests, each met by different devices; at most 1,024 devices in total. Default: none."
                            type: array
                            items:
                              type: object
                              properties:
                                kind: {description: "Kind of device. Required. Values: GPU, NPU, DPU, FPGA, QPU.", type: string, pattern: '(?i)^(GPU|NPU|DPU|FPGA|QPU)$'}
                                model: {description: "Exact model name, as discovered. Default: any.", type: string}
                                count: {description: "Devices per task, 1 to 1,024. Required unless `units` is set.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                                share: {description: "Share of each device in thousandths, 1m to 1000m. Default: the whole device.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                                partition: {description: "Partition profile, such as `1g.10gb`. Default: unpartitioned devices.", type: string}
                                models: {description: "Acceptable models, at most 64; not with `model`. Default: any.", type: array, items: {type: string}}
                                vendor: {description: "Exact vendor name, as discovered. Default: any.", type: string}
                                memory: {description: "Minimum device memory, up to 2^50 bytes. Default: any.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                                units: {description: "Compute units, up to 2^53, met by whole devices of one model according to the accelerator performance table. Once per task; not with `count`, `share` or `partition`. Default: none.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                                precision: {description: "Precision that `units` refers to, such as `fp16`. Required with `units`.", type: string}
                                class: {description: "Class of models in the accelerator performance table; not with `model` or `models`. Default: any.", type: string}
                                capabilities: {description: "Offloads that each device must have, such as `crypto`, `overlay` or `all-reduce`; at most 16. Default: none.", type: array, items: {type: string}}
                          network: {description: "NIC bandwidth, up to 2^53 bit/s, from one NIC if possible. Default: 0.", type: string}
                          countables: {description: "Consumable resources of the cluster or the node, such as licenses, stored sorted by name: at most 64, each 1 to 2^53. Default: none. Job files may call it `consumables`; output uses `countables`.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                          consumables: {description: "This is another spelling of countables.", type: object, additionalProperties: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                          storage: {description: "Space on one local disk, up to 2^53 bytes. Where the agent has `storage.disks`, the task gets a directory there. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          numaAligned: {description: "Take all cores, and all devices whose NUMA node is known, from one NUMA node. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                          numa_aligned: {description: "This is another spelling of numaAligned.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                          deviceLink: {description: "Minimum direct link bandwidth between each pair of the task's devices, up to 2^53 bit/s. Default: 0.", type: string}
                          device_link: {description: "This is another spelling of deviceLink.", type: string}
                          auto: {description: "Amounts that are learned from finished jobs of the same kind; a stated amount is then the most that a task gets. `memory: auto` and `cpu: auto` are short for this without an amount. Default: the tenant's `autoSize`. Values: MEMORY, CPU, SHARE, NONE.", type: array, items: {type: string, pattern: '(?i)^(MEMORY|CPU|SHARE|NONE)$'}}
                          power:
                            description: "Power cap of each whole device, or of the task's cores if it has no device. Default: none."
                            type: object
                            properties:
                              max: {description: "The cap, up to 1MW. Default: the hardware's limit.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                              min: {description: "How far a power budget may lower the cap; at most `max`. Default: not at all.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          pooledMemory: {description: "Memory from the fabric pool of the task's node, in addition to `memory`; up to 2^50 bytes. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          pooled_memory: {description: "This is another spelling of pooledMemory.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          pooledStorage: {description: "Storage from the fabric pool of the task's node, up to 2^53 bytes. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          pooled_storage: {description: "This is another spelling of pooledStorage.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          cpuFrequency: {description: "Highest frequency of the task's whole cores, where the agent can set it: `low`, `medium`, `high`, or such as `2.4GHz`. Default: the node's.", type: string}
                          cpu_frequency: {description: "This is another spelling of cpuFrequency.", type: string}
                          expansionMemory: {description: "Memory of the node's NUMA nodes without CPUs, such as CXL expanders, in addition to `memory`; up to 2^50 bytes. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          expansion_memory: {description: "This is another spelling of expansionMemory.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          cpuBurst: {description: "A task with a fraction of a core may use all of that core while other tasks leave it idle. Default: false, and the fraction is its limit.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                          cpu_burst: {description: "This is another spelling of cpuBurst.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      command: {description: "Program and arguments, run without a shell: 1 to 1,024 strings, at most 131,072 characters in total. Required.", type: array, items: {type: string}}
                      env: {description: "Environment variables, stored sorted by name: at most 1,024, with 262,144 characters in total. The prefix `SURESTATE_` is reserved. Default: none.", type: object, additionalProperties: {type: string}}
                      workingDir: {description: "Working directory, an absolute path. Default: `submitDir`, else an empty directory of the task's own.", type: string}
                      working_dir: {description: "This is another spelling of workingDir.", type: string}
                      topology:
                        description: "Topology constraints of this group. Default: the rules of the job's type."
                        type: object
                        properties:
                          pack: {description: "Topology level, such as `rack`, or `node`: prefer to place all tasks in one domain of it. Default: none.", type: string}
                          required: {description: "Make `pack` mandatory. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                          within: {description: "Topology level of which one domain must hold all tasks. Default: none.", type: string}
                          sliceTasks: {description: "Number of consecutive ranks that must share one domain of `sliceLevel`. Must divide `count`, `minCount` and `targetCount`. Default: 0, no slices.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                          slice_tasks: {description: "This is another spelling of sliceTasks.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                          sliceLevel: {description: "Topology level that holds each slice. Required with `sliceTasks`.", type: string}
                          slice_level: {description: "This is another spelling of sliceLevel.", type: string}
                          spread: {description: "Topology level over whose domains the tasks are spread, or `node`. With slices only `node`, and only in a group that is not elastic and has no spares. Default: none.", type: string}
                          maxPerDomain: {description: "With `spread`, the maximum number of tasks per domain; up to 10,000. Default: 1.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                          max_per_domain: {description: "This is another spelling of maxPerDomain.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                          mixedVendors: {description: "Let these tasks have GPUs of any vendors. Default: false, all GPUs of a job are of one vendor, unless its requests name different vendors or their models.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                          mixed_vendors: {description: "This is another spelling of mixedVendors.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      minCount: {description: "Makes the group elastic: the fewest tasks it can run with, 1 to `count`. Default: `count`.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                      min_count: {description: "This is another spelling of minCount.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                      targetCount: {description: "Number of tasks currently wanted, `minCount` to `count`; a resize changes it. Default: `count`.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                      target_count: {description: "This is another spelling of targetCount.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                      spares: {description: "Idle allocations that replace those on a lost node, per slice if there are slices; 0 to 1,000. Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                      image: {description: "An image in a registry, such as `nvcr.io/nvidia/pytorch:25.01-py3`, or the absolute path on the node of a root file system or an OCI image layout: `PATH`, `PATH:TAG` or `PATH@sha256:DIGEST`. Default: no container.", type: string}
                      network: {description: "Network access of the tasks. Default: `HOST`. Values: HOST, NONE, RDMA.", type: string, pattern: '(?i)^(HOST|NONE|RDMA)$'}
                      mounts:
                        description: "Bind mounts, at most 64; only with `image`. Default: none."
                        type: array
                        items:
                          type: object
                          properties:
                            source: {description: "Absolute path on the node, under one of the agent's `drivers.mounts`. Required.", type: string}
                            target: {description: "Absolute path in the container, unique in the group. Default: the source.", type: string}
                            readOnly: {description: "Mount read-only. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            read_only: {description: "This is another spelling of readOnly.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      user: {description: "Account that runs the tasks; the agent's `drivers.users` must allow it. Default: the agent's `drivers.user`.", type: string}
                      deviceSharing: {description: "How tasks of the gang on one node share whole devices. Default: `PEER`; elastic and independent groups always have `NONE`. Values: NONE, PEER, ALL.", type: string, pattern: '(?i)^(NONE|PEER|ALL)$'}
                      device_sharing: {description: "This is another spelling of deviceSharing.", type: string, pattern: '(?i)^(NONE|PEER|ALL)$'}
                      nodeSelector: {description: "Conditions on the labels of a task's node, all of which must hold; at most 32. Each is `KEY`, `!KEY`, `KEY=VALUE` or `KEY!=VALUE`, or several of these joined by `|` (or). The key `name` is the node's name, and a bare key also matches part of a device model. Default: any node.", type: array, items: {type: string}}
                      node_selector: {description: "This is another spelling of nodeSelector.", type: array, items: {type: string}}
                      exclusive: {description: "Each task gets all cores and memory of its node; `resources` is the minimum. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      submitDir: {description: "Without `workingDir` and `image`, tasks start in this absolute path if their account can enter it on the node. Default: none.", type: string}
                      submit_dir: {description: "This is another spelling of submitDir.", type: string}
                      output: {description: "File on the node that gets a copy of the task's output, relative to its working directory; with `image`, to `submitDir` or the task's own directory. `%x` is the job's name, `%j` its number, `%A` and `%a` the array's number and index, `%t` the task's rank. Default: none.", type: string}
                      error: {description: "The same for standard error. Default: `output`.", type: string}
                      appendOutput: {description: "Append to `output` and `error`. Default: false, the first attempt truncates a file that only one task writes.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      append_output: {description: "This is another spelling of appendOutput.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      imageEntrypoint: {description: "With `image`: run its Entrypoint with `command` as the arguments, or with its Cmd if there is none. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      image_entrypoint: {description: "This is another spelling of imageEntrypoint.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      imageWorkingDir: {description: "With `image` and without `workingDir`: start in its WorkingDir. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      image_working_dir: {description: "This is another spelling of imageWorkingDir.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      emptyDirs: {description: "With `image`: at most 64 absolute paths in the container that are empty and writable, and deleted with it. Default: none.", type: array, items: {type: string}}
                      empty_dirs: {description: "This is another spelling of emptyDirs.", type: array, items: {type: string}}
                      leader: {description: "Task 0 leads the job: when it succeeds, the other tasks are stopped and the job succeeds. Only it writes `output` and `error`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      allDevices: {description: "With `exclusive`: each task also gets all devices of its node that are not quarantined; `resources` is the minimum. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      all_devices: {description: "This is another spelling of allDevices.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      imagePullSecrets: {description: "At most 8 secrets of the tenant with credentials for the registries of the group's images. Default: none.", type: array, items: {type: string}}
                      image_pull_secrets: {description: "This is another spelling of imagePullSecrets.", type: array, items: {type: string}}
                      secrets:
                        description: "Secrets of the tenant that the tasks get as variables or files; at most 64. Default: none."
                        type: array
                        items:
                          type: object
                          properties:
                            name: {description: "Name of a secret of the job's tenant. Required.", type: string}
                            key: {description: "Key within the secret. Default: `value`.", type: string}
                            env: {description: "Variable that gets the value. Default: none.", type: string}
                            path: {description: "Read-only file that gets the value: a path relative to `$SURESTATE_SECRETS_DIR`, or with `image` an absolute path in the container. Default: none.", type: string}
                            optional: {description: "Start the task also if the secret or its key does not exist. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      initContainers:
                        description: "With `image`: at most 16 containers that run one after another before the command. If one fails, the task fails. Default: none."
                        type: array
                        items:
                          type: object
                          properties:
                            name: {description: "A DNS label, unique in the group. Required.", type: string}
                            image: {description: "As the group's `image`. Default: the group's.", type: string}
                            command: {description: "As the group's `command`. Required without `imageEntrypoint`.", type: array, items: {type: string}}
                            env: {description: "As the group's `env`, which it does not get. Default: none.", type: object, additionalProperties: {type: string}}
                            workingDir: {description: "As the group's `workingDir`. Default: the task's own directory.", type: string}
                            working_dir: {description: "This is another spelling of workingDir.", type: string}
                            imageEntrypoint: {description: "As the group's `imageEntrypoint`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            image_entrypoint: {description: "This is another spelling of imageEntrypoint.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            imageWorkingDir: {description: "As the group's `imageWorkingDir`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            image_working_dir: {description: "This is another spelling of imageWorkingDir.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            mounts:
                              description: "As the group's `mounts`. A `source` that is one of the group's `emptyDirs` means that directory. Default: none."
                              type: array
                              items:
                                type: object
                                properties:
                                  source: {description: "Absolute path on the node, under one of the agent's `drivers.mounts`. Required.", type: string}
                                  target: {description: "Absolute path in the container, unique in the group. Default: the source.", type: string}
                                  readOnly: {description: "Mount read-only. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                                  read_only: {description: "This is another spelling of readOnly.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            secrets:
                              description: "As the group's `secrets`, which it does not get. Default: none."
                              type: array
                              items:
                                type: object
                                properties:
                                  name: {description: "Name of a secret of the job's tenant. Required.", type: string}
                                  key: {description: "Key within the secret. Default: `value`.", type: string}
                                  env: {description: "Variable that gets the value. Default: none.", type: string}
                                  path: {description: "Read-only file that gets the value: a path relative to `$SURESTATE_SECRETS_DIR`, or with `image` an absolute path in the container. Default: none.", type: string}
                                  optional: {description: "Start the task also if the secret or its key does not exist. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      init_containers:
                        description: "This is another spelling of initContainers."
                        type: array
                        items:
                          type: object
                          properties:
                            name: {type: string}
                            image: {type: string}
                            command: {type: array, items: {type: string}}
                            env: {type: object, additionalProperties: {type: string}}
                            workingDir: {type: string}
                            working_dir: {type: string}
                            imageEntrypoint: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            image_entrypoint: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            imageWorkingDir: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            image_working_dir: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            mounts:
                              type: array
                              items:
                                type: object
                                properties:
                                  source: {type: string}
                                  target: {type: string}
                                  readOnly: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                                  read_only: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            secrets:
                              type: array
                              items:
                                type: object
                                properties:
                                  name: {type: string}
                                  key: {type: string}
                                  env: {type: string}
                                  path: {type: string}
                                  optional: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      preferImageEnv: {description: "With `image`: its Env takes precedence over `env`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      prefer_image_env: {description: "This is another spelling of preferImageEnv.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      sizing:
                        description: "Written by the server if `resources` holds a learned size. A job that is submitted with it gets its request back. Default: none."
                        type: object
                        properties:
                          requested:
                            description: "As submitted. Default: none."
                            type: object
                            properties:
                              cpu: {description: "CPU. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                              memory: {description: "Memory. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                              share: {description: "Share of the task's device, if it has exactly one. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          granted:
                            description: "What `resources` holds instead. Default: none."
                            type: object
                            properties:
                              cpu: {description: "CPU. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                              memory: {description: "Memory. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                              share: {description: "Share of the task's device, if it has exactly one. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          retryMemory: {description: "The memory of the next attempts, if tasks are killed with SIGKILL. Default: none.", type: array, items: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}}
                          retry_memory: {description: "This is another spelling of retryMemory.", type: array, items: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}}
                          outgrownMemory: {description: "The most memory with which a task was killed. Default: 0.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          outgrown_memory: {description: "This is another spelling of outgrownMemory.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                          restored: {description: "The job got its request back after another failure, or at its time limit. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      pools: {description: "Its tasks run only on nodes of these pools, at most 16. Default: the job's `pools`.", type: array, items: {type: string}}
                      upload: {description: "A directory, relative to the job file, which `ssctl` or Python sends and replaces by its digest. It is unpacked into each task's own directory; not with `workingDir`. Beside `groups`, it is for each group that has none. Default: none.", type: string}
                      inputs:
                        description: "At most 16 files or directories of earlier jobs, which each task finds in its own directory; not with `workingDir`. Default: none."
                        type: array
                        items:
                          type: object
                          properties:
                            job: {description: "Name or uid of the job. Unless `dependencies` name it, it is added to `afterOk`. Only what has succeeded is copied. Required.", type: string}
                            path: {description: "File or directory, relative to that task's own directory. Default: all of it.", type: string}
                            name: {description: "Directory below `inputs`. Default: the job's name.", type: string}
                      dataSets:
                        description: "At most 8 directories on shared storage, of which each task gets a read-only copy on its node's disk. Default: none."
                        type: array
                        items:
                          type: object
                          properties:
                            name: {description: "A DNS label, unique in the group. Tasks find the copy of `weights` in `SURESTATE_DATA_WEIGHTS`. Required.", type: string}
                            path: {description: "Absolute path on the nodes, which the job's account can read. Required without `checkpoint`.", type: string}
                            version: {description: "A line of 1 to 128 characters. A node copies the path again only for another version. Required with `path`.", type: string}
                            checkpoint: {description: "In place of `path` and `version`: a committed step of a job of the same owner, written as the job's `resumeFrom`. The variable names the file or directory that the job's first task has published. Default: none.", type: string}
                            allTasks: {description: "With `checkpoint`: the variable names a directory that has the step of each task, as `GROUP/INDEX`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            all_tasks: {description: "This is another spelling of allTasks.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      data_sets:
                        description: "This is another spelling of dataSets."
                        type: array
                        items:
                          type: object
                          properties:
                            name: {type: string}
                            path: {type: string}
                            version: {type: string}
                            checkpoint: {type: string}
                            allTasks: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                            all_tasks: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      withheld: {description: "Written by the server if it leaves out the group's script, arguments and variables, which only the owner and admins get. Such a group cannot be submitted. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                      setup:
                        description: "Installs what the tasks need into a directory that their node keeps for later jobs. Default: none."
                        type: object
                        properties:
                          command: {description: "A script for `sh -e` of at most 16,384 characters. Required.", type: string}
                          files: {description: "At most 32 files of up to 64Mi that decide the result, such as a lock file: in the upload or the working directory, or at an absolute path on the node. Default: none.", type: array, items: {type: string}}
                      restart: {description: "With `TASK` its tasks are independent: each restarts alone, and runs on while the gang restarts. Not with `leader`, spares or slices. Default: `GANG`. Values: GANG, TASK.", type: string, pattern: '(?i)^(GANG|TASK)$'}
                      vendors:
                        description: "What the tasks run on the GPUs of each vendor, at most 8. They then run only on those, on whichever is free. Default: none."
                        type: array
                        items:
                          type: object
                          properties:
                            name: {description: "The vendor as `ssctl get node` shows it, such as `NVIDIA` or `AMD`, in any case. Required.", type: string}
                            image: {description: "As the group's `image`. Default: the group's.", type: string}
                            command: {description: "As the group's `command`. Default: the group's.", type: array, items: {type: string}}
                            env: {description: "Variables beside the group's `env`, which they override. Default: none.", type: object, additionalProperties: {type: string}}
                retry:
                  description: "What happens when a task fails. Default: no retry."
                  type: object
                  properties:
                    maxAttempts: {description: "Number of failed attempts after which the job fails, 1 to 1,000. Node losses, preemptions and migrations do not count. Default: 1.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    max_attempts: {description: "This is another spelling of maxAttempts.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    backoff: {description: "Delay after the first failure, at most `backoffMax`. It doubles with each failure, until a checkpoint is committed; jitter shortens it by up to a quarter. Default: 1s.", type: string}
                    backoffMax: {description: "Longest delay, at most 10m. Default: 10m.", type: string}
                    backoff_max: {description: "This is another spelling of backoffMax.", type: string}
                    exitCodes:
                      description: "Special handling of exit codes; signal N counts as 128 + N. Default: every failure uses an attempt."
                      type: object
                      properties:
                        failJob: {description: "Exit codes, 1 to 255, that fail the job without a retry. Default: none.", type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                        fail_job: {description: "This is another spelling of failJob.", type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                        ignore: {description: "Exit codes, 1 to 255 and not in `failJob`, that are retried without using an attempt, at most 1,000 times. Default: none.", type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                    exit_codes:
                      description: "This is another spelling of exitCodes."
                      type: object
                      properties:
                        failJob: {type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                        fail_job: {type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                        ignore: {type: array, items: {x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}}
                checkpoint:
                  description: "Declares that the tasks publish checkpoints. Default: none."
                  type: object
                  properties:
                    interval: {description: "How often tasks should publish a checkpoint, 100ms to 7d; passed as `SURESTATE_CHECKPOINT_INTERVAL_MILLIS`. Required.", type: string}
                    where: {description: "Directory with the same absolute path on every node. If it is on a node's own disk, the job stays on that node. Default: the agent's `checkpointDir`.", type: string}
                    signal: {description: "Signal that requests a checkpoint at each interval and before a planned stop. It is sent to the task's main process if that handles it. Default: none. Values: SIGUSR1, SIGUSR2, SIGHUP.", type: string, pattern: '(?i)^(SIGUSR1|SIGUSR2|SIGHUP)$'}
                    grace: {description: "With `signal`, how long a planned stop waits for a new checkpoint; 1s to 10m, and cut to the tenant's `maxCheckpointGrace`. Default: 10m.", type: string}
                    rollBackAfter: {description: "After so many attempts have resumed from a step and failed without committing another, the job goes back to the newest earlier step that is kept; at once if the step was deleted. 1 to `retry.maxAttempts` minus 2. Default: it never does.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    roll_back_after: {description: "This is another spelling of rollBackAfter.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                onLeaseEnd: {description: "What happens to tasks when their node's lease expires. Default: `STOP` for jobs with checkpoints, `savesState`, elastic or independent groups or spares, else `KEEP`. Values: STOP, KEEP.", type: string, pattern: '(?i)^(STOP|KEEP)$'}
                on_lease_end: {description: "This is another spelling of onLeaseEnd.", type: string, pattern: '(?i)^(STOP|KEEP)$'}
                movable: {description: "Migrate the gang when one of its devices is quarantined, or one of its nodes is too hot or near its power limit. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                labels: {description: "Up to 64 labels. A key has up to 253 letters, digits and `._/-`, a value up to 253 characters. Default: none.", type: object, additionalProperties: {type: string}}
                timeLimit: {description: "How long each attempt may run once all its tasks have started, 1s to 3650d; then the job fails. Default: no limit.", type: string}
                time_limit: {description: "This is another spelling of timeLimit.", type: string}
                notBefore: {description: "Earliest start, in RFC 3339. Default: none.", type: string}
                not_before: {description: "This is another spelling of notBefore.", type: string}
                deadline: {description: "The job fails if it has not finished by this time, or is still pending `timeLimit` before it. Default: none.", type: string}
                dependencies:
                  description: "Other jobs to wait for. Default: none."
                  type: object
                  properties:
                    after: {description: "Wait until these jobs have started or finished. `NAME+30` waits for 30 minutes more. Default: none.", type: array, items: {type: string}}
                    afterOk: {description: "Wait until these jobs have succeeded. Default: none.", type: array, items: {type: string}}
                    after_ok: {description: "This is another spelling of afterOk.", type: array, items: {type: string}}
                    afterAny: {description: "Wait until these jobs have finished in any way. Default: none.", type: array, items: {type: string}}
                    after_any: {description: "This is another spelling of afterAny.", type: array, items: {type: string}}
                    afterNotOk: {description: "Wait until these jobs have failed or were cancelled. Default: none.", type: array, items: {type: string}}
                    after_not_ok: {description: "This is another spelling of afterNotOk.", type: array, items: {type: string}}
                    afterCorresponding: {description: "For an array: each element waits until the element with the same index of these arrays has succeeded. Default: none.", type: array, items: {type: string}}
                    after_corresponding: {description: "This is another spelling of afterCorresponding.", type: array, items: {type: string}}
                    any: {description: "One satisfied dependency is enough; not with `afterCorresponding` or `inputs`. Default: false, all must be satisfied.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    keepPending: {description: "If they can no longer be satisfied, the job stays pending. Default: false, it is cancelled.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    keep_pending: {description: "This is another spelling of keepPending.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    singleton: {description: "Wait until the owner's earlier jobs with the same Slurm name have finished, in any tenant; not with `any`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                array:
                  description: "Run one independent copy of the job per index, named `NAME_INDEX`. Default: none."
                  type: object
                  properties:
                    indices: {description: "Indices of the elements, such as `0-9999` or `1,3,10-20:2`: at most 100,000, from 0 to 4,000,000. Required.", type: string}
                    maxRunning: {description: "Maximum number of elements that run at once. Default: 0, no limit.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    max_running: {description: "This is another spelling of maxRunning.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                    succeedOnAny: {description: "The array succeeds if any element does, once all have ended. After the first success, elements that fail are not retried. Default: false, all elements must succeed.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                    succeed_on_any: {description: "This is another spelling of succeedOnAny.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                annotations: {description: "Up to 64 notes for people and tools, with keys as for labels and 16,384 characters in total. Default: none.", type: object, additionalProperties: {type: string}}
                held: {description: "Do not start the job until it is released. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                timeLimitSignal:
                  description: "Signal that warns the tasks of `timeLimit`. Default: none."
                  type: object
                  properties:
                    signal: {description: "Name of the signal, such as `SIGUSR1` or `SIGTERM`. Required.", type: string}
                    before: {description: "How long before the time limit it is sent to each task's main process, at most 7d. Default: 1m.", type: string}
                time_limit_signal:
                  description: "This is another spelling of timeLimitSignal."
                  type: object
                  properties:
                    signal: {type: string}
                    before: {type: string}
                stopGrace: {description: "Time between SIGTERM and SIGKILL when a task is stopped, from 1s to the tenant's `maxStopGrace`, which is 2m by default. Default: 5s, or 30s for a job of sbatch, or the agent's `stopGrace` if that is longer.", type: string}
                stop_grace: {description: "This is another spelling of stopGrace.", type: string}
                trusted: {description: "Run only on nodes with a valid attestation verdict, and give the job's secrets to no others. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                classification:
                  description: "Set by the server. In a submission with `type: BATCH` it only says what was stated, so that a printed job can be submitted again. Default: none."
                  type: object
                  properties:
                    type: {description: "The type whose rules apply. Default: the job's `type`. Values: AI_TRAINING, HPC, BATCH, SERVICE, INFERENCE.", type: string, pattern: '(?i)^(AI_TRAINING|HPC|BATCH|SERVICE|INFERENCE)$'}
                    source: {description: "Where the type comes from. Default: not stated. Values: STATED, RECOGNIZED, DEFAULTED.", type: string, pattern: '(?i)^(STATED|RECOGNIZED|DEFAULTED)$'}
                    reason: {description: "Why the server decided so, for display. Default: none.", type: string}
                notify:
                  description: "At most 4 webhooks and mail recipients. Default: none."
                  type: array
                  items:
                    type: object
                    properties:
                      url: {description: "Gets an HTTP POST; the servers' `webhooks.allow` must cover it. `mailto:ADDRESS` gets a mail instead, and `mailto:` alone is the job's user. Required.", type: string}
                      events: {description: "When to call it. Default: `END`. Values: START, END, FAIL, STALL, IDLE.", type: array, items: {type: string, pattern: '(?i)^(START|END|FAIL|STALL|IDLE)$'}}
                regions: {description: "The regions that may run it, or `any`; not with `upload` or `inputs`. Default: it runs where it is submitted.", type: array, items: {type: string}}
                data:
                  description: "With `regions`: at most 16 data sets that it reads. The time to copy them counts against other regions; nothing is copied. Default: none."
                  type: array
                  items:
                    type: object
                    properties:
                      region: {description: "Required.", type: string}
                      size: {description: "Required.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                stall:
                  description: "Ends an attempt in which no task makes progress any more; it counts as a failure. Default: a stall is only reported."
                  type: object
                  properties:
                    timeout: {description: "How long all tasks may go without progress, 2s to 7d. Required.", type: string}
                    startupTimeout: {description: "The same while an attempt starts up, from `timeout` to 42d. Default: six times `timeout`, and at least 2m.", type: string}
                    startup_timeout: {description: "This is another spelling of startupTimeout.", type: string}
                    pattern: {description: "A regular expression of at most 256 characters, in the syntax of RE2. Then only a line of output that has a match is progress, beside checkpoints and the progress file. Default: all output is.", type: string}
                savesState:
                  description: "Declares that the program saves its own state and resumes from it, without publishing checkpoints. Not with `checkpoint`. Default: an attempt that ends early has lost its work."
                  type: object
                  properties:
                    interval: {description: "How often the program saves, 1s to 7d. Default: only when it is stopped or requeues itself.", type: string}
                saves_state:
                  description: "This is another spelling of savesState."
                  type: object
                  properties:
                    interval: {type: string}
                ports: {description: "At most 256 names of ports that are reserved on each node of the job: DNS labels, such as `gcs`, which tasks find as `SURESTATE_PORT_GCS`. Default: none.", type: array, items: {type: string}}
                class: {description: "The job class that is its partition. Of several, separated by commas, it waits in the first that admits it, and starts in whichever of those can run it first. An admin can give `none`. Default: the default partition, if the cluster has classes.", type: string}
                qos: {description: "The job class that is its QOS. Default: the default QOS, if there is one.", type: string}
                minTimeLimit: {description: "When the job starts, its time limit may be lowered to no less than this, so that it meets its deadline or starts earlier; 1s to `timeLimit`. Default: it is never lowered.", type: string}
                min_time_limit: {description: "This is another spelling of minTimeLimit.", type: string}
                classChoices: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                class_choices: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                noRequeue: {description: "The program never starts twice: the job fails when it loses a node or is preempted, and cannot be requeued. Not with retries, `movable`, `minCount` or spares. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                no_requeue: {description: "This is another spelling of noRequeue.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                domainWait: {description: "For this long after it becomes eligible, the gang starts only on as few innermost domains as the empty cluster would give it; 0s to 365d. A `deadline` and the cluster's `maxDomainWait` can shorten it. Default: that of its partition, its QOS or the cluster, in that order; if that is 0s, 5m with `maxDomains`.", type: string}
                domain_wait: {description: "This is another spelling of domainWait.", type: string}
                maxDomains: {description: "During `domainWait`, the gang also starts on up to this many innermost domains; 1 to 10,000. Default: 1.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                max_domains: {description: "This is another spelling of maxDomains.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                ignoreCordons: {description: "The job may start on cordoned and drained nodes, and no drain stops it. Only an admin may set it, as `ssctl node test` does. It needs `timeLimit`, `noRequeue` and the built-in scheduler, and excludes `regions`. Default: false.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                ignore_cordons: {description: "This is another spelling of ignoreCordons.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0, anyOf: [{minimum: 1, maximum: 0}], pattern: '(?i)^(true|false|yes|no|on|off)$'}
                resizeTime: {description: "For how long an elastic gang does no work when its size changes; 0s to 1d. After preemptions it grows only when that pays, and with 0s always at once. Default: 1m.", type: string}
                resize_time: {description: "This is another spelling of resizeTime.", type: string}
                imexChannel: {description: "A DNS label. All jobs of the tenant with this name run in one NVLink domain and have the same IMEX channel, so their GPUs can reach each other's memory. It needs devices, sets `topology.within` to `nvlink`, and excludes `regions`. Default: none.", type: string}
                imex_channel: {description: "This is another spelling of imexChannel.", type: string}
                resumeFrom: {description: "The job starts from a copy of a committed step of an earlier job of the same owner: `JOB` for its newest, or `JOB@STEP`, by name or uid. Without a `checkpoint` of its own it gets that job's. Not with `regions`. Default: it starts from the beginning.", type: string}
                resume_from: {description: "This is another spelling of resumeFrom.", type: string}
                sharedVolume:
                  description: "A volume that all its tasks read and write. It is deleted when the job ends. Default: none."
                  type: object
                  properties:
                    pool: {description: "The name of a fabric pool of type SHARED. The job runs only on its members. Required.", type: string}
                    size: {description: "The size, which is charged once for the job; up to 2^53 bytes. Required.", x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                shared_volume:
                  description: "This is another spelling of sharedVolume."
                  type: object
                  properties:
                    pool: {type: string}
                    size: {x-kubernetes-preserve-unknown-fields: true, maxItems: 0, maxProperties: 0}
                maxChildren: {description: "The job's token may submit jobs as its owner, which end with it. This many can be live at once, an array counting as one; 0 to 1,000. It needs authentication, and is not for a child, a service or a job with `regions`. Default: 0.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                max_children: {description: "This is another spelling of maxChildren.", x-kubernetes-int-or-string: true, pattern: '(?i)^([-+]?[0-9.][-+0-9.eE]*)$'}
                status: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                element: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                origin: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                replicaOf: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                replica_of: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                redacted: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                detailsPurged: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                details_purged: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                parent: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                framework: {description: "Becomes a label, and sets the defaults of that framework.", type: string}
                failureOutputs: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                pendingReason: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                placement: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                sizes: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                tasks: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
                waitReason: {description: "Surestate writes this key, and ignores it here.", x-kubernetes-preserve-unknown-fields: true}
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
