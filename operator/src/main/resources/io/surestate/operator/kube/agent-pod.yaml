metadata:
  labels: ${labels}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  imagePullSecrets: ${imagePullSecrets}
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
        - |
          config=/var/lib/surestate-agent/surestate-agent.yaml
          printf %s "$SURESTATE_CONFIG" >$config
          # The runtime kills all that is in the pod's cgroup when the pod ends, but launchers and the watchdog must outlive it.
          for procs in /sys/fs/cgroup/cgroup.procs /sys/fs/cgroup/*/cgroup.procs; do
            if [ -e "$procs" ]; then echo 0 >"$procs"; fi
            if [ -e /sys/fs/cgroup/cgroup.procs ]; then break; fi
          done
          export SURESTATE_AGENT_OPTS="-Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1 -Dnetworkaddress.cache.ttl=1 $SURESTATE_AGENT_OPTS"
          exec surestate-agent --config $config
      env:
        - name: NODE_IP
          valueFrom: {fieldRef: {fieldPath: status.hostIP}}
        - name: SURESTATE_CONFIG
          value: ${config}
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
