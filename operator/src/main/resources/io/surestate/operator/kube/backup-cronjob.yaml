apiVersion: batch/v1
kind: CronJob
metadata:
  name: ${name}
  labels: ${labels}
spec:
  schedule: ${schedule}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A pod that cannot start must not block later backups.
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels: ${labels}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          imagePullSecrets: ${imagePullSecrets}
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: ${image}
              command:
                - sh
                - -ec
                - |
                  ssctl backup "/backups/${CLUSTER_ID}_`date -u +%Y%m%dT%H%M%SZ`.backup"
                  ls "/backups/$CLUSTER_ID"_*.backup | head -n "-$KEEP" | while read -r old; do rm "$old"; done
              env:
                - name: CLUSTER_ID
                  value: ${clusterId}
                - name: KEEP
                  value: ${keep}
                - name: SSCTL_SERVER
                  value: ${servers}
                - {name: SSCTL_CA, value: /etc/surestate/ca.pem}
                - {name: SSCTL_CERT, value: /etc/surestate/client.pem}
                - {name: SSCTL_KEY, value: /etc/surestate/client.key}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              terminationMessagePolicy: FallbackToLogsOnError
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: keys, mountPath: /etc/surestate, readOnly: true}
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: ${claimName}
            - name: keys
              secret:
                secretName: ${secret}
                defaultMode: 288 # 0440
