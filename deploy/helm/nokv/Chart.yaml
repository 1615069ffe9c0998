apiVersion: v2
name: nokv
description: A metadata database for files and objects, as a single server or a cluster
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.27.0-0"
