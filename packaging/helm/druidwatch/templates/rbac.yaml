{{- if .Values.serviceAccount.create -}}
{{- $account := include "druidwatch.metadata" (dict "root" . "annotations" .Values.serviceAccount.annotations) | fromYaml -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- set $account.metadata "name" (include "druidwatch.serviceAccount" .) | toYaml | nindent 2 }}
{{- end }}
{{- if .Values.rbac.create }}
{{- range .Values.rbac.namespaces | default (list (include "druidwatch.namespace" .)) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "druidwatch.metadata" (dict "root" $ "namespace" .) }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  {{- with $.Values.rbac.clusterIdentifiers }}
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch]
    resourceNames:
      {{- range . }}
      - {{ . }}-leaderelection-coordinator
      - {{ . }}-leaderelection-overlord
      {{- end }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "druidwatch.metadata" (dict "root" $ "namespace" .) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "druidwatch.name" $ }}}
subjects:
  - kind: ServiceAccount
    name: {{ include "druidwatch.serviceAccount" $ }}
    namespace: {{ include "druidwatch.namespace" $ | quote }}
{{- end }}
{{- end }}
