# Merged into server-pod.yaml while the first server is restored from a backup.
spec:
  containers:
    - name: server
      env:
        - name: RESTORE_FILE
          value: ${file}
      volumeMounts:
        - {name: backups, mountPath: /backups, readOnly: true}
  volumes:
    - name: backups
      persistentVolumeClaim:
        claimName: ${claimName}
