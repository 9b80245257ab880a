metadata:
  labels: ${labels}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  imagePullSecrets: ${imagePullSecrets}
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: ${labels}
  containers:
    - name: server
      image: ${image}
      command:
        - sh
        - -ec
        - |
          config=/tmp/surestated.yaml
          printf %s "$SURESTATE_CONFIG" >$config
          # A server's name gets a new address with each pod.
          export SURESTATED_OPTS="-Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1 -Dnetworkaddress.cache.ttl=1 $SURESTATED_OPTS"
          if [ ! -e /var/lib/surestate/data/identity ]; then
            if [ "$POD_NAME" != "$BOOTSTRAP_POD" ]; then exec surestated --config $config --join; fi
            if [ -z "$RESTORE_FILE" ]; then exec surestated --config $config --bootstrap; fi
            surestated restore "/backups/$RESTORE_FILE" --config $config
          fi
          exec surestated --config $config
      env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: BOOTSTRAP_POD
          value: ${bootstrapPod}
        - name: SURESTATE_CONFIG
          value: ${config}
      ports:
        - {name: grpc, containerPort: 7300}
        - {name: raft, containerPort: 7301}
        - {name: https, containerPort: 7302}
      readinessProbe:
        httpGet: {path: /readyz, port: 7302, scheme: HTTPS}
        periodSeconds: 2
        timeoutSeconds: 2
      resources:
        requests: {cpu: 500m, memory: 2Gi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - {name: data, mountPath: /var/lib/surestate}
        - {name: keys, mountPath: /etc/surestate, readOnly: true}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: keys
      secret:
        secretName: ${secret}
        defaultMode: 288 # 0440
    - name: tmp
      emptyDir: {}
