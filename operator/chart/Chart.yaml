apiVersion: v2
name: surestate-operator
description: Runs Surestate clusters on Kubernetes
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.30.0-0"
