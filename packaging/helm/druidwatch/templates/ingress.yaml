{{- if .Values.ingress.enabled }}
{{- $name := include "druidwatch.name" . }}
{{- $domain := required "An Ingress needs ingress.domain" .Values.ingress.domain }}
{{- $agents := until (int .Values.replicas) -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "druidwatch.metadata" (dict "root" . "annotations" .Values.ingress.annotations) }}
spec:
  ingressClassName: {{ required "An Ingress needs ingress.className" .Values.ingress.className }}
  {{- with .Values.ingress.tlsSecretName }}
  tls:
    - secretName: {{ . }}
      hosts:
        {{- range $agents }}
        - {{ $name }}-{{ . }}.{{ $domain }}
        {{- end }}
  {{- end }}
  rules:
    {{- range $agents }}
    - host: {{ $name }}-{{ . }}.{{ $domain }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: {{ $name }}-{{ . }}, port: {name: http}}}
    {{- end }}
{{- range $agents }}
---
apiVersion: v1
kind: Service
{{ include "druidwatch.metadata" (dict "root" $ "suffix" (toString .)) }}
spec:
  selector: {statefulset.kubernetes.io/pod-name: {{ $name }}-{{ . }}}
  ports:
    - {name: http, port: 19105, targetPort: http}
{{- end }}
{{- end }}
