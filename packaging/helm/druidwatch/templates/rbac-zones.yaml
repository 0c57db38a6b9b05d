{{- if and .Values.rbac.create .Values.rbac.zones -}}
{{- /* These objects have no namespace, so their name has it: releases in two namespaces may have the same name. */ -}}
{{- $metadata := omit (include "druidwatch.metadata" (dict "root" . "suffix" (include "druidwatch.namespace" .)) | fromYaml).metadata "namespace" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{- toYaml $metadata | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{- toYaml $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $metadata.name }}}
subjects:
  - kind: ServiceAccount
    name: {{ include "druidwatch.serviceAccount" . }}
    namespace: {{ include "druidwatch.namespace" . | quote }}
{{- end }}
