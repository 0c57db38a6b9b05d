apiVersion: v2
name: druidwatch
description: Watches the high availability of Apache Druid
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"
keywords: [druid, monitoring, prometheus]
