{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "druidwatch.metadata" (dict "root" .) }}
spec:
  podSelector:
    matchLabels: {{- include "druidwatch.releaseSelector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {}
        {{- range .Values.networkPolicy.fromNamespaces }}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ quote . }}}
        {{- end }}
      ports:
        - {protocol: TCP, port: 19105}
  egress:
    {{- with .Values.networkPolicy.toPorts }}
    - ports:
        - {protocol: UDP, port: 53}
        {{- range concat (list 53 19105) . }}
        - {protocol: TCP, port: {{ . }}}
        {{- end }}
    {{- else }}
    - {}
    {{- end }}
{{- end }}
