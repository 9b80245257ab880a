metadata:
  labels: ${labels}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  imagePullSecrets: ${imagePullSecrets}
  # The kubelet evicts or refuses any other pod under disk or memory pressure, and without its agent a node loses its tasks.
  priorityClassName: system-node-critical
  hostPID: true
  hostIPC: true
  hostNetwork: true
  dnsPolicy: ClusterFirstWithHostNet
  tolerations:
    - operator: Exists
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchFields:
              - key: metadata.name
                operator: In
                values:
                  - ${node}
  containers:
    - name: agent
      image: ${image}
      command:
        - sh
        - -ec
        - ${script}
      env:
        - name: NODE_IP
          valueFrom: {fieldRef: {fieldPath: status.hostIP}}
        - name: SURESTATE_CONFIG
          value: ${config}
        - name: SURESTATE_HEARTBEAT_FILE
          value: /run/surestate-heartbeat
      # The agent's main loop touches the file, whether or not a server answers. It is absent while the agent starts.
      livenessProbe:
        exec:
          command:
            - sh
            - -c
            - test ! -e "$SURESTATE_HEARTBEAT_FILE" || find "$SURESTATE_HEARTBEAT_FILE" -newermt '15 seconds ago' | grep -q .
        periodSeconds: 10
        timeoutSeconds: 10
        failureThreshold: 3
        terminationGracePeriodSeconds: 2
      securityContext:
        privileged: true
        runAsUser: 0
        runAsGroup: 0
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - {name: data, mountPath: /var/lib/surestate-agent}
        - {name: run, mountPath: /run}
        - {name: cgroups, mountPath: /sys/fs/cgroup}
        - {name: keys, mountPath: /etc/surestate, readOnly: true}
        - {name: node-cdi, mountPath: /run/cdi, readOnly: true}
        - {name: node-modules, mountPath: /lib/modules, readOnly: true}
        # The script links to what it needs of these. A mount of /etc/cdi or /usr/local/nvidia itself fails where the node lacks it and is read-only.
        - {name: node-etc, mountPath: /root/host/etc, readOnly: true}
        - {name: node-usr-local, mountPath: /root/host/usr/local, readOnly: true}
        - {name: node-dev, mountPath: /root/host/dev}
        # The GPU Operator mounts its driver below this directory, maybe after the agent has started, and again at each upgrade.
        - {name: node-nvidia, mountPath: /root/host/run/nvidia, mountPropagation: HostToContainer}
  volumes:
    - name: data
      hostPath: {path: /var/lib/surestate-agent, type: DirectoryOrCreate}
    - name: run
      hostPath: {path: /run/surestate-agent, type: DirectoryOrCreate}
    - name: cgroups
      hostPath: {path: /sys/fs/cgroup}
    - name: keys
      secret:
        secretName: ${secret}
        defaultMode: 256 # 0400
    - name: node-cdi
      hostPath: {path: /var/run/cdi, type: DirectoryOrCreate}
    - name: node-modules
      hostPath: {path: /lib/modules}
    - name: node-etc
      hostPath: {path: /etc}
    - name: node-usr-local
      hostPath: {path: /usr/local}
    - name: node-dev
      hostPath: {path: /dev}
    - name: node-nvidia
      hostPath: {path: /run/nvidia, type: DirectoryOrCreate}
